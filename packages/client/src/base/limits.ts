/** The limits of a client, all of them options of `connect`. */
export interface ClientLimits {
  /**
   * Size of one reply in bytes, Java's `jute.maxbuffer` of clients. A larger reply drops the
   * connection. Default 64 MiB.
   */
  readonly replyBytesMax: number;
  /**
   * Size of one request in bytes. A larger request fails before it is sent: a server would close
   * the connection, and with it fail all other calls. Default 1,048,575, like the server's
   * `jute.maxbuffer`.
   */
  readonly requestBytesMax: number;
  /** Requests sent and not answered; further ones wait. Default 10,000. */
  readonly inFlightRequestsMax: number;
  /** Bytes that the socket has not accepted yet; further requests wait. Default 4 MiB. */
  readonly unsentBytesMax: number;
  /** Waiting requests; further ones fail with `RequestQueueFullError`. Default 100,000. */
  readonly waitingRequestsMax: number;
  /**
   * Total size of the waiting requests in bytes; further ones fail with `RequestQueueFullError`.
   * Default 64 MiB.
   */
  readonly waitingBytesMax: number;
  /**
   * Total size of the paths in one setWatches request in bytes (Java's `SET_WATCHES_MAX_LENGTH`).
   * `requestBytesMax` limits it, too. Default 128 KiB.
   *
   * Order and completeness of a replay hold for each request. A server sends an event twice if it
   * matches watches in two requests. The client drops the repetition, except if the change happens
   * between the two requests and is the first one for the second.
   */
  readonly setWatchesBytesMax: number;
  /**
   * States buffered for a slow reader of `states()`; beyond that the oldest are skipped. Default
   * 1,000.
   */
  readonly statesLagMax: number;
  /**
   * Events buffered for a slow reader of `watch()`; beyond that one `gap` replaces all of them.
   * Default 1,000.
   */
  readonly watchLagMax: number;
}

/** The limits of a client without options. */
export const defaultLimits: ClientLimits = {
  replyBytesMax: 64 * 1024 * 1024,
  requestBytesMax: 0xfffff,
  inFlightRequestsMax: 10_000,
  unsentBytesMax: 4 * 1024 * 1024,
  waitingRequestsMax: 100_000,
  waitingBytesMax: 64 * 1024 * 1024,
  setWatchesBytesMax: 128 * 1024,
  statesLagMax: 1000,
  watchLagMax: 1000,
};

/** Number of watch events that are remembered to recognise them in a replay. */
export const rememberedEventsMax = 100_000;

/** The sizes of the batches that a walk reads ahead. */
export const walkLimits = {
  batchZnodesMax: 500,
  /** Number of their children, and size of their data. The first znode of a batch may have more. */
  batchNamesMax: 50_000,
  batchDataBytesMax: 2_097_152,
  /** Estimated memory of a name besides its characters. */
  nameOverheadBytes: 32,
} as const;

/** The pauses and waits of recipes, ms. The doc comments of the recipes state them. */
export const recipeLimits = {
  /** The pause before a failed request is repeated. It doubles up to `retryPauseMsMax`. */
  firstRetryPauseMs: 100,
  retryPauseMsMax: 5000,
  /** The number of refusals in a row after which a recipe warns. Their pauses take 6 to 11 s. */
  silentRefusalsMax: 8,
  /** How long a call waits for a quorum, or for a lease of its own client, until it warns. */
  silentWaitMsMax: 30_000,
  /** The time until a client repeats a warning of the same kind. */
  warningPauseMs: 600_000,
  /** The pause of an update that has lost to another writer. */
  updatePauseMsMax: 5000,
  /** The pause of a consumer that has lost an item to another one. */
  consumerPauseMsMax: 1000,
  /** The age of a priority queue's list. Only a new list shows an item that was released. */
  queueListAgeMsMax: 1000,
  /** How long `close` of a cache waits for the removal of its watches. */
  cacheCloseMsMax: 1000,
  /** The pause before a cache looks for changes that an ACL of ZooKeeper has hidden. */
  cacheComparePauseMs: 20_000,
  /** The number of znodes, besides its root, whose Stat it reads after each pause. */
  cacheCompareZnodesMax: 1000,
  /** The number of new items that a priority queue remembers. After more, it lists its items. */
  queueNewItemsMax: 10_000,
  /** The number of items that are not due, above which a delay queue follows single ones. */
  queueLaterItemsMax: 200,
  /** How long it goes on following them while no worker waits. */
  queueFollowMsMin: 60_000,
} as const;

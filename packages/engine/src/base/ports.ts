import type { ExpectedServer } from '../quorum/quorum-view.ts';

/**
 * All services that a replica uses: four ports, and a fifth in an ensemble. They are implemented on
 * Node (`packages/server`) and in the simulator, and the same contract tests run on both.
 *
 * A port never calls back before the call that caused it has returned, and never makes two calls at
 * once: a replica handles one event at a time.
 */
export interface Ports {
  readonly clock: Clock;
  readonly network: Network;
  readonly disk: Disk;
  readonly random: Random;
  /** The connections to other members. A standalone replica has none. */
  readonly peers?: PeerNetwork;
}

/** The only source of time in the engine. */
export interface Clock {
  /** Returns milliseconds of a clock that never goes back. Its origin has no meaning. */
  monotonicMs(): number;
  /** Returns milliseconds since 1970, as an integer. Can jump. */
  wallMs(): number;
  /**
   * Calls `listener.onTimer(token)` once, after at least `delayMs`.
   * @returns a handle for `cancelTimer`
   */
  startTimer(delayMs: number, listener: TimerListener, token: number): number;
  /** Cancels a timer. Ignores handles that have fired or are unknown. */
  cancelTimer(handle: number): void;
}

/** Receives the events of timers. */
export interface TimerListener {
  onTimer(token: number): void;
}

/** The number of a client connection, assigned by the port. Not reused while the process lives. */
export type ConnectionId = number;

/** Operations on client connections. Their events arrive at `Replica.onClient…`. */
export interface Network {
  /**
   * Sends `bytes[start, end)`. Returns true when the bytes can be reused at once. Otherwise the
   * port keeps the array, and the caller must not change it any more.
   */
  send(connection: ConnectionId, bytes: Uint8Array, start: number, end: number): boolean;
  /** Returns the number of bytes that the peer's socket has not taken yet. */
  unsentBytes(connection: ConnectionId): number;
  /**
   * Whether the port itself is behind with long replies, as when an I/O thread has yet to encrypt
   * them. More would delay the short replies of other connections. Default: false.
   */
  readonly isCongested?: boolean;
  /** Whether new connections wait in an `AdmissionQueue` that is behind. Default: false. */
  readonly isAdmissionBehind?: boolean;
  /**
   * Returns the cost units that handshakes have earned for requests since the last call. Default:
   * infinite, which means that no crowd waits for handshakes. See `RequestRation`.
   */
  takeRequestUnits?(): number;
  /**
   * Closes a connection after everything was sent. `Replica.onClientClosed` follows as a later
   * event.
   */
  close(connection: ConnectionId): void;
  /**
   * Closes a connection at once and drops unsent data. `Replica.onClientClosed` follows as a later
   * event.
   */
  destroy(connection: ConnectionId): void;
  /** Pauses or resumes reading from a connection. */
  setReading(connection: ConnectionId, reading: boolean): void;
}

/** A host name or address, and a port. A name is resolved at each use. */
export interface NetworkAddress {
  readonly host: string;
  readonly port: number;
}

/**
 * The number of a stream to or from another member, assigned by the port from 1. Not reused while
 * the process lives.
 */
export type PeerStreamId = number;

/** The number of a listener for other members, assigned by the port from 1. */
export type PeerListenerId = number;

/**
 * Streams between the members of an ensemble, for elections and learners. Each stream and listener
 * reports to its own `events`. With TLS or SASL, a stream is reported as accepted or open only
 * after the peer is authenticated.
 */
export interface PeerNetwork {
  /**
   * Listens for other members. `onPeerListening` or `onPeerListenFailed` follows. Port 0 is any
   * free port.
   *
   * @param protocol default `quorum`
   */
  listen(
    address: NetworkAddress,
    events: PeerListenerEvents,
    protocol?: PeerProtocol,
  ): PeerListenerId;
  /** Closes a listener. Accepted streams stay open. */
  stopListening(listener: PeerListenerId): void;
  /**
   * Opens a stream. `onPeerOpened` or `onPeerClosed` follows; after `timeoutMs`, with
   * `dialTimedOut`.
   */
  dial(target: DialTarget, timeoutMs: number, events: PeerStreamEvents): PeerStreamId;
  /**
   * Checks that the peer of a stream has proved to be the server that it has named.
   * Call it before the name has any effect.
   *
   * @returns why the stream has to be closed; null when the peer is admitted
   */
  checkPeer(stream: PeerStreamId, expected: ExpectedServer): string | null;
  /**
   * Sends `bytes[start, end)` with one write, so that the peer can receive all of it with one read.
   * Returns true when the bytes can be reused at once. Otherwise the port keeps the array until
   * `onPeerDrained`. Ignores unknown streams.
   */
  send(stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): boolean;
  /** Returns the number of bytes that were not sent yet. */
  unsentBytes(stream: PeerStreamId): number;
  /** Closes a stream after everything was sent. `onPeerClosed` follows as a later event. */
  close(stream: PeerStreamId): void;
  /** Closes a stream at once and drops unsent data. `onPeerClosed` follows as a later event. */
  destroy(stream: PeerStreamId): void;
  /** Pauses or resumes reading from a stream. The other TLS records of a read still arrive. */
  setReading(stream: PeerStreamId, reading: boolean): void;
  /**
   * Takes back an accepted stream on which another member asks questions. The engine gets no
   * further events of it.
   *
   * @param received the bytes after its first message
   */
  handOver?(stream: PeerStreamId, received: Uint8Array): void;
}

/** The protocol of a port. Observer master ports have that of the quorum port. */
export type PeerProtocol = 'election' | 'quorum';

/** The other end of a stream that is dialled. */
export interface DialTarget extends NetworkAddress {
  /**
   * The stream opens only if the peer proves to be this server. Default: the dialled host. The
   * field keeps its published name, which implementations of `PeerSecurity` read.
   */
  readonly claim?: ExpectedServer;
  /** The first message to an election port. The network sends it, because it precedes SASL. */
  readonly hello?: Uint8Array;
}

/** Receives the events of a listener. Never called during a call to the port. */
export interface PeerListenerEvents {
  /** The port is open. */
  onPeerListening(listener: PeerListenerId, port: number): void;
  /**
   * The port cannot be opened, or was closed. The listener is gone. `reason` is the system's
   * message.
   */
  onPeerListenFailed(listener: PeerListenerId, reason: string): void;
  /**
   * A member has opened a stream.
   * @returns the receiver of its events
   */
  onPeerAccepted(
    listener: PeerListenerId,
    stream: PeerStreamId,
    from: NetworkAddress,
  ): PeerStreamEvents;
}

/** Receives the events of a stream. Never called during a call to the port. */
export interface PeerStreamEvents {
  /** A dialled stream is open. */
  onPeerOpened(stream: PeerStreamId): void;
  /** `bytes[start, end)` have arrived. They are valid during the call. */
  onPeerBytes(stream: PeerStreamId, bytes: Uint8Array, start: number, end: number): void;
  /** Everything was sent, after `send` had returned false. */
  onPeerDrained(stream: PeerStreamId): void;
  /** The stream is closed, or could not be opened. Called once for each stream. */
  onPeerClosed(stream: PeerStreamId, reason: string): void;
}

/**
 * Why a dial has ended without any answer. The system uses the same code for its own time limit.
 */
export const dialTimedOut = 'ETIMEDOUT';

/** Seeded random numbers. Not for secrets. */
export interface Random {
  /** Returns an integer n with 0 <= n < bound. The bound is at most 2^32. */
  below(bound: number): number;
}

/** A failure of the disk. `code` is the system's name for it (`ENOSPC`, `EIO`, `ENOENT`, …). */
export class DiskError extends Error {
  override readonly name: string = 'DiskError';
  readonly code: string;
  readonly path: string;
  constructor(code: string, path: string, action: string) {
    super(`Cannot ${action} ${path}: ${code}`);
    this.code = code;
    this.path = path;
  }
}

/** Called once when a disk operation has ended. `error` is null after a success. */
export type DiskDone = (error: DiskError | null) => void;

/** The compression of a snapshot, by the suffix of its file name (`SnapStream.java`). */
export type Compression = 'none' | 'gzip' | 'snappy';

/**
 * File operations. Paths are strings with `/`. Operations at the start, and those on directories,
 * are synchronous and throw `DiskError`. Operations while clients are served call `DiskDone`.
 */
export interface Disk {
  /** Returns the sorted names in a directory; none when it does not exist. */
  list(directory: string): readonly string[];
  /** Returns the size of a file, bytes; -1 when it does not exist. */
  sizeBytes(path: string): number;
  /** Returns the time of the last change, ms since 1970; 0 when the file does not exist. */
  modifiedMs(path: string): number;
  /** Returns the number of the file system that has `path`; -1 when it is unknown. */
  deviceOf?(path: string): number;
  /** Creates a directory and its parents. */
  makeDirectory(path: string): void;
  /** Returns the content of a small file; null when it does not exist. */
  readSmallFile(path: string): Uint8Array | null;
  /**
   * Replaces a small file atomically and durably: temporary file, fsync, rename, fsync of the
   * directory.
   */
  replaceSmallFile(path: string, bytes: Uint8Array): void;
  /**
   * Does the same for several files, in the background. All temporary files are synced together.
   * The files of a step are renamed together, once those of the step before are durable. A file
   * with an `inPlaceOffset` is written in its step instead, with one sync. If it has that content
   * already, its directory is synced too.
   */
  replaceSmallFilesLater(steps: readonly (readonly SmallFile[])[], done: DiskDone): void;
  /** Makes a change in the background, as durably as the method of that name does. */
  changeLater(change: DiskChange, done: DiskDone): void;
  /** Removes a file. */
  remove(path: string): void;
  /** Removes a directory and the files in it. */
  removeDirectory(path: string): void;
  /** Renames a file, durably, and replaces an existing one. */
  rename(from: string, to: string): void;
  /** Removes a file in the background, because it may be large. */
  removeLater(path: string, done: DiskDone): void;
  /** Cuts a file to `sizeBytes`, durably. */
  truncate(path: string, sizeBytes: number): void;
  /**
   * Makes an existing file and its directory entry durable. Data that an earlier process did not
   * sync can be readable and still be lost in a power failure.
   */
  syncFile(path: string): void;
  /** Renames a file, and replaces an existing one. Durable when `done` is called. */
  renameLater(from: string, to: string, done: DiskDone): void;
  /** Returns up to `length` compressed bytes from `position`; fewer at the end of the file. */
  readRange(path: string, position: number, length: number): Uint8Array;
  /**
   * Opens a file for reading and decompresses it. Positions refer to the uncompressed bytes and
   * only increase.
   */
  openForReading(path: string, compression: Compression): ReadableFile;
  /**
   * Creates a file. Its directory entry is durable after the first `sync`. A compressed file has to
   * be written in order.
   * @throws DiskError `EEXIST` when it exists and `replace` is false
   */
  create(path: string, options: CreateOptions): WritableFile;
  /**
   * Returns the free space of the file system that contains `path`, bytes; Infinity when unknown.
   */
  freeBytes(path: string): number;
}

/** The new content of a small file. */
export interface SmallFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  /** Whether its readers ignore an incomplete addition at its end. */
  readonly mayGrow?: boolean;
}

/**
 * Returns the offset from which a file can be overwritten, so that any part of that write leaves
 * the old or the new content; -1 if it has to be replaced.
 */
export function inPlaceOffset(old: Uint8Array, { bytes, mayGrow }: SmallFile): number {
  const differing = old.findIndex((byte, at) => byte !== bytes[at]);
  if (bytes.length !== old.length) return mayGrow === true && differing < 0 ? old.length : -1;
  return differing < 0 ? 0 : differing === old.length - 1 ? differing : -1;
}

/** A call of the method `kind` of `Disk`, for `changeLater`. */
export type DiskChange = { readonly path: string } & (
  | { readonly kind: 'makeDirectory' | 'remove' | 'removeDirectory' | 'syncFile' }
  | { readonly kind: 'rename'; readonly to: string }
  | { readonly kind: 'truncate'; readonly sizeBytes: number }
);

/** The methods that change files: those of a `Disk`, or those of `SmallFileWriter.change`. */
export type DiskChanger = Pick<Disk, Exclude<DiskChange['kind'], 'syncFile'> | 'replaceSmallFile'>;

/** Options of `Disk.create`. */
export interface CreateOptions {
  readonly compression: Compression;
  readonly replace: boolean;
}

/** A file that is read synchronously. */
export interface ReadableFile {
  /**
   * Reads up to `length` uncompressed bytes after the previous ones.
   * @returns the number of bytes; 0 at the end
   */
  read(target: Uint8Array, offset: number, length: number): number;
  close(): void;
}

/** A file that is written. Start an operation only after `done` of the previous one. */
export interface WritableFile {
  /**
   * Writes `bytes[start, end)` at `position`, which is ignored for compressed files. With `sync`,
   * makes the file's data durable. The bytes must not change before `done`.
   */
  write(
    bytes: Uint8Array,
    start: number,
    end: number,
    position: number,
    sync: boolean,
    done: DiskDone,
  ): void;
  /** Makes the file durable: data, size, and the first time its directory entry. */
  sync(done: DiskDone): void;
  /** Completes the compression and closes the file. No operation may follow. */
  close(done: DiskDone): void;
}

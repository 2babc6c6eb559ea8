import type { Mutant } from './mutant.ts';

/** Deliberate faults in the replay of missed events to persistent watches. */
export const replayMutants: readonly Mutant[] = [
  {
    name: 'replay-starts-late',
    fault: 'a replay of watch events starts one transaction late',
    detectedBy: { violation: 'a recovered server replays all missed events, or none' },
    file: 'engine/requests/reads/watch-replay.ts',
    find: 'block.zxid(at) > afterZxid',
    replace: 'block.zxid(at) > afterZxid + 1',
  },
  {
    name: 'watch-set-after-replay',
    fault:
      'persistent watches are set after the next turn with a transaction, not with their replay',
    detectedBy: { violation: 'no watch is lost' },
    file: 'engine/requests/read-dispatcher.ts',
    find: 'counters.watchReplays++;',
    replace: `{
      const record = request.rewind();
      const copy = new JuteReader(record.bytes.slice(record.position, record.end));
      const { flush } = replies;
      const zxid = this.#state.lastProcessedZxid;
      this.#state.watches.removeWatcher(connection.slot);
      let isSet = false;
      replies.flush = () => {
        flush.call(replies);
        if (isSet || connection.phase !== 2 || this.#state.lastProcessedZxid === zxid) return;
        isSet = true;
        setWatches(this.#state, connection, copy, events, 5);
      };
    }`,
  },
  {
    name: 'replay-stops-at-limit',
    fault: 'a replay that exceeds a limit sends its first events',
    detectedBy: {
      script: 'watch-replay.test.ts',
      test: 'a replay over the limit of events or bytes sends nothing, and the watch is set',
    },
    file: 'engine/requests/reads/watch-replay.ts',
    find: 'this.#events.length = this.#start;',
    replace: 'return false;',
  },
  {
    name: 'replay-answered-with-zxid',
    fault: 'the reply after a replay has the zxid of the server',
    detectedBy: { violation: 'missed events in reach are replayed' },
    file: 'engine/requests/read-dispatcher.ts',
    find: 'isReplayed ? replayedWatchesZxid : zxid',
    replace: 'zxid',
  },
  {
    name: 'replay-ignores-acls',
    fault: 'a replay includes znodes that the client could not read',
    detectedBy: { violation: 'a recovered server replays all missed events, or none' },
    file: 'engine/requests/reads/watch-replay.ts',
    find: 'acl !== undefined &&',
    replace: 'false &&',
  },
  {
    name: 'replay-before-session',
    fault: 'a replay has events from before the session',
    detectedBy: { violation: 'a replay has nothing from before its session' },
    file: 'engine/requests/reads/watch-replay.ts',
    find: 'this.#connection.session?.startZxid ?? 0',
    replace: '0',
  },
  {
    name: 'replay-beyond-reach',
    fault: 'a replay starts with the oldest change that is left',
    detectedBy: { violation: 'a recovered server replays all missed events, or none' },
    file: 'engine/requests/reads/watch-replay.ts',
    find: 'afterZxid < completeAfterZxid',
    replace: 'false',
  },
];

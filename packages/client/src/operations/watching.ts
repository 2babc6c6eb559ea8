import {
  AddWatchMode,
  accessNoticesPath,
  OpCode,
  WatcherType,
  watchReplayMarker,
  writeSetWatches,
  writeSetWatches2,
} from '@meerkat/protocol';
import type { WatchKind, WatchPaths } from '../base/watch-events.ts';
import { encodePathAndInt, encodePathAndWatch } from './data.ts';
import { decodeNothing, type Operation } from './operation.ts';

/** Modes of `addWatch`. */
export type PersistentWatchMode = keyof typeof AddWatchMode;

/** The types of watches that `removeWatches` and `checkWatches` can select. */
export type WatchSelection = keyof typeof WatcherType;

/** The body of a setWatches request. */
export interface SetWatchesBody {
  readonly lastZxid: number;
  readonly paths: WatchPaths;
}

/** The kinds of watches that each selection contains (`ZKWatchManager.removeWatcher`). */
export const watchKindsByType: Readonly<Record<WatchSelection, readonly WatchKind[]>> = {
  children: ['child'],
  data: ['data', 'exist'],
  any: ['data', 'exist', 'child', 'persistent', 'persistentRecursive'],
  persistent: ['persistent'],
  persistentRecursive: ['persistentRecursive'],
};

/** The operation of `addWatch` in each mode. */
export const addWatch: Readonly<Record<PersistentWatchMode, Operation<null, void>>> = {
  persistent: addWatchOperation(AddWatchMode.persistent, 'persistent'),
  persistentRecursive: addWatchOperation(AddWatchMode.persistentRecursive, 'persistentRecursive'),
};

export const removeWatches: Operation<WatchSelection, void> = {
  opcode: OpCode.removeWatches,
  action: 'remove watches from',
  encode: (writer, serverPath, selection) =>
    encodePathAndInt(writer, serverPath, WatcherType[selection]),
  decode: decodeNothing,
};

export const checkWatches: Operation<WatchSelection, void> = {
  ...removeWatches,
  opcode: OpCode.checkWatches,
  action: 'look for watches on',
};

/** Sets one-shot watches again on a new connection. */
export const setWatches: Operation<SetWatchesBody, void> = {
  opcode: OpCode.setWatches,
  action: 'set watches again',
  encode(writer, _serverPath, { lastZxid, paths }) {
    const { data, exist, child } = paths;
    const oneShot = { dataWatches: data, existWatches: exist, childWatches: child };
    writeSetWatches(writer, { relativeZxid: lastZxid, ...oneShot });
  },
  decode: decodeNothing,
};

/**
 * Sets one-shot and persistent watches again on a new connection (servers from 3.6 on), and asks
 * for the missed events of the persistent ones.
 */
export const setWatches2: Operation<SetWatchesBody, void> = {
  ...setWatches,
  opcode: OpCode.setWatches2,
  encode(writer, _serverPath, { lastZxid, paths }) {
    const { data, exist, child, persistent, persistentRecursive } = paths;
    const oneShot = { dataWatches: data, existWatches: exist, childWatches: child };
    const persistentWatches = {
      persistentWatches: persistent,
      persistentRecursiveWatches: persistentRecursive,
    };
    writeSetWatches2(writer, { relativeZxid: lastZxid, ...oneShot, ...persistentWatches });
    writer.writeInt(watchReplayMarker);
  },
};

/** Fails on servers without access notices. */
export const askForAccessNotices: Operation<null, void> = {
  opcode: OpCode.exists,
  action: 'ask for access notices',
  encode: (writer) => encodePathAndWatch(writer, accessNoticesPath, false),
  decode: decodeNothing,
};

function addWatchOperation(mode: number, watchKind: WatchKind): Operation<null, void> {
  return {
    opcode: OpCode.addWatch,
    action: 'add a watch on',
    encode: (writer, serverPath) => encodePathAndInt(writer, serverPath, mode),
    decode: decodeNothing,
    watchKind,
  };
}

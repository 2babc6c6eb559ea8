// A replica whose network and log cost nothing, for engine.mjs.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Replica } from '@meerkat/engine';
import { readConfigurationFile } from '../packages/server/dist/configuration/read-configuration.js';
import { NodeClock } from '../packages/server/dist/ports/node-clock.js';
import { NodeDisk } from '../packages/server/dist/ports/node-disk.js';
import { NodeRandom } from '../packages/server/dist/ports/node-random.js';

/**
 * Starts a replica with one connection.
 * @param {string} directory
 * @param {string} settings lines of zoo.cfg
 */
export function startEngine(directory, settings) {
  const file = join(directory, 'zoo.cfg');
  writeFileSync(file, `dataDir=${directory}\nclientPort=1\nsnapCount=1000000000\n${settings}`);
  /** @type {import('@meerkat/engine').DiskDone[]} */
  const pending = [];
  const disk = new NodeDisk();
  disk.create = () => ({
    write: (_bytes, _start, _end, _position, _sync, done) => pending.push(done),
    sync: (done) => pending.push(done),
    close: (done) => pending.push(done),
  });
  const ignore = () => {};
  const network = {
    send: () => true,
    unsentBytes: () => 0,
    close: ignore,
    destroy: ignore,
    setReading: ignore,
  };
  const clock = new NodeClock();
  const events = /** @type {import('@meerkat/engine').ReplicaEvents} */ (
    new Proxy({}, { get: () => ignore })
  );
  const replica = new Replica(
    { clock, network, disk, random: new NodeRandom() },
    readConfigurationFile(file).config.replica,
    events,
    {
      digestHash: () => new Uint8Array(0),
      admitSession: () => true,
      requestTurn: (run) => pending.push(run),
    },
  );
  replica.start();
  replica.onClientOpened(1, { address: '127.0.0.1', port: 1, secure: false });
  return {
    /**
     * Runs one turn, and returns the number of replies. @type {(bytes: Uint8Array, end: number) =>
     * number}
     */
    run(bytes, end) {
      const before = replica.intake.replies.framesSent;
      replica.onClientBytes(1, bytes, 0, end);
      replica.onTurnEnd();
      while (pending.length > 0) pending.shift()?.(null);
      return replica.intake.replies.framesSent - before;
    },
    close: () => clock.cancelAll(),
  };
}

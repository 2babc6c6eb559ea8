// Sends each record of a link back.
import { parentPort, workerData } from 'node:worker_threads';
import { Link } from '../link.ts';

const [incoming, outgoing] = workerData as [SharedArrayBuffer, SharedArrayBuffer];
const link: Link<unknown, unknown> = new Link({
  incoming,
  outgoing,
  receiver: {
    onRecord: (...record) => link.send(...record),
    onMessage: (message) => link.post(message),
  },
  sliceMs: Number.POSITIVE_INFINITY,
  wake: () => parentPort?.postMessage(null),
  afterBatch: setImmediate,
});
parentPort?.on('message', () => link.onWake());

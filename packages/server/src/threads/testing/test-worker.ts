import { ThreadHost } from '../thread-host.ts';
import { localStream, type TestProgram } from './transports.ts';

const host: ThreadHost<TestProgram> = new ThreadHost<TestProgram>({
  hasLowPriority: false,
  open(socket, origin) {
    if (origin === 'plain' || origin === 'TLS') return localStream(socket, origin);
    if (origin === 'hang') {
      host.setGauges(1, 0);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    }
    throw new Error('a deliberate fault');
  },
  onUpdate: (update) => host.report(update),
});

// The program of an I/O thread: TLS with the clients that `ClientTls` passes to it.
import { assert } from '@meerkat/protocol';
import { Revocation, TlsContext } from '@meerkat/security/tls';
import { serverLimits } from '../../base/limits.ts';
import { NodeClock } from '../../ports/node-clock.ts';
import { HandshakeSteps } from '../../security/tls/handshake-steps.ts';
import { Handshaker, type HandshakerEnvironment } from '../../security/tls/handshaker.ts';
import { TlsAcceptor } from '../../security/tls/tls-acceptor.ts';
import { ThreadHost } from '../thread-host.ts';
import type { TlsProgram } from './tls-program.ts';

const host: ThreadHost<TlsProgram> = new ThreadHost<TlsProgram>({
  hasLowPriority: true,
  open(socket, { address, received }) {
    assert(acceptor !== null, 'the certificates arrive before the first socket');
    return acceptor.accept(socket, address, Buffer.from(received, 'base64'));
  },
  onUpdate({ material, crlFile }) {
    if (crlFile !== null) revocation.useFile(Buffer.from(crlFile, 'base64'));
    const context = new TlsContext(host.settings.tls, revocation, material);
    acceptor ??= createAcceptor(context);
    acceptor.handshaker.context = context;
  },
});
const clock = new NodeClock();
const revocation = new Revocation(host.settings.tls, () => clock.wallMs());
let acceptor: TlsAcceptor | null = null;

function createAcceptor(context: TlsContext): TlsAcceptor {
  const { tls, handshakesMax } = host.settings;
  const log: HandshakerEnvironment['log'] = {
    warnRateLimited: (...warning) => host.report({ warning }),
  };
  const handshaker = new Handshaker(tls, { clock, log }, revocation, context);
  handshaker.onTimer();
  const steps = new HandshakeSteps(clock, {
    stepsMax: handshakesMax,
    sliceMs: serverLimits.ioReplySliceMs,
    busyTurns: () => host.recordCount,
  });
  steps.onResize = () => host.setGauges(steps.size, steps.unstartedCount);
  return new TlsAcceptor(handshaker, steps, clock, (address, refusal, subject) => {
    host.report({ address, refusal, subject });
  });
}

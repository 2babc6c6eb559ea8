import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { type Id, Secret } from '@meerkat/protocol';
import { Revocation, TlsContext, type TlsSettings } from '@meerkat/security/tls';
import { clientOfCertificate } from '../../base/init-certificates.ts';
import { hasProxyHeader } from '../../base/proxy-header.ts';
import type { AdminLog } from '../base/admin-log.ts';
import type { PortTls } from '../base/admin-settings.ts';
import { adminLimits } from '../base/limits.ts';
import type { Admin } from '../channel/admin.ts';
import { needsTls } from './request-rules.ts';
import { refuse, refuseProxyHeader } from './responses.ts';

/**
 * TLS of an HTTP port. Contexts cannot be passed between threads, so the files are read twice: the
 * main thread checks them, watches them, and logs their problems.
 */
export class TlsGate {
  readonly #tls: PortTls;
  readonly #log: AdminLog;
  #context: TlsContext;

  /** @throws TlsSettingError */
  static async load(tls: PortTls, { main, log }: Admin): Promise<TlsGate> {
    const settings = withPasswords(tls);
    const revocation = new Revocation(settings, Date.now);
    const loadContext = () => TlsContext.load(settings, revocation, () => {});
    await revocation.loadFile();
    const gate = new TlsGate(tls, log, await loadContext());
    const reload = async (files: string): Promise<void> => {
      if (files === 'certificates') gate.#context = await loadContext();
      else await revocation.loadFile();
    };
    main.on('tlsReloaded', ({ prefix, files }) => {
      if (prefix !== settings.prefix) return;
      reload(files).catch((error: Error) => {
        log.warn(`the admin server keeps its previous ${files}`, { error: error.message });
      });
    });
    setInterval(() => void revocation.renewLists(), tls.renewalIntervalMs);
    return gate;
  }

  private constructor(tls: PortTls, log: AdminLog, context: TlsContext) {
    this.#tls = tls;
    this.#log = log;
    this.#context = context;
  }

  /** Calls `serve` with the stream for HTTP and the proved identities, or closes the socket. */
  accept(socket: Socket, serve: Serve): void {
    const deadline = setTimeout(() => socket.destroy(), adminLimits.headersTimeoutMs);
    const finish: Serve = (stream, ids, client) => {
      clearTimeout(deadline);
      serve(stream, ids, client);
      stream.resume();
    };
    socket.once('close', () => clearTimeout(deadline));
    socket.once('data', (bytes: Buffer) => {
      if (bytes[0] === handshakeRecord) {
        const context = this.#context;
        const secured = context.accept(socket, bytes).on('error', () => socket.destroy());
        secured.once('secure', () => void this.#verify(context, secured, finish));
      } else if (hasProxyHeader(bytes)) {
        refuseProxyHeader(socket, socket.remoteAddress, this.#log);
      } else if (this.#tls.acceptsPlain) {
        socket.pause().unshift(bytes);
        finish(socket, []);
      } else {
        refuse(socket, needsTls());
      }
    });
  }

  async #verify(context: TlsContext, socket: TLSSocket, serve: Serve): Promise<void> {
    const address = socket.remoteAddress;
    const { certificate, refusal } = await context.verify(socket);
    if (refusal !== null) {
      this.#log.warn('an HTTPS connection was refused', { address, reason: refusal.reason });
      socket.destroy();
    }
    if (socket.destroyed) return;
    const isIdentity = certificate !== null && this.#tls.provesIdentities;
    const ids = isIdentity ? [{ scheme: 'x509', id: certificate.subject }] : [];
    serve(socket, ids, clientOfCertificate(certificate));
  }
}

/** Receives a connection that is ready for HTTP. @param client see `clientOfCertificate` */
export type Serve = (stream: Socket, ids: readonly Id[], client?: string) => void;

/** The first byte of TLS. */
const handshakeRecord = 0x16;

function withPasswords({ settings, passwords }: PortTls): TlsSettings {
  const restored = { ...settings };
  for (const name of Object.keys(passwords) as (keyof typeof passwords)[]) {
    const [store, password] = [settings[name], passwords[name]];
    if (store && password !== null) restored[name] = { ...store, password: new Secret(password) };
  }
  return restored;
}

import type { Refusal, TlsMaterial, TlsSettings } from '@meerkat/security/tls';
import type { Log } from '../../logging/log.ts';

/** The values that `ClientTls` and `tls-worker.ts` exchange. Bytes are in Base64. */
export interface TlsProgram {
  readonly settings: { readonly tls: TlsSettings; readonly handshakesMax: number };
  readonly origin: { readonly address: string; readonly received: string };
  /** Only the main thread reads files, so all threads use the content that it has accepted. */
  readonly update: { readonly material: TlsMaterial; readonly crlFile: string | null };
  readonly report: RefusedClient | { readonly warning: Parameters<Log['warnRateLimited']> };
}

/** A client whose handshake has failed. */
export interface RefusedClient {
  readonly address: string;
  readonly refusal: Refusal;
  /** The name that its certificate claims. */
  readonly subject: string | undefined;
}

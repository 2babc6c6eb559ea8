import { SaslError } from '@meerkat/protocol';
import { kerberosTokenBytesMax } from '../base/limits.ts';
import { Slots } from '../base/slots.ts';
import { bufferOf, emptyBuffer, GssLibrary, type Handle } from './gss-library.ts';
import { displayName, importName, kerberosMechanism } from './gss-names.ts';

/** The Kerberos credentials of a client or a server. */
export interface KerberosLogin {
  readonly mechanism: 'GSSAPI';
  /** Default, or `*`: a client's default principal; for a server, all of its keytab. */
  readonly principal?: string | undefined;
  /** Path of a keytab. Default: a client uses its ticket cache, a server the system's keytab. */
  readonly keytab?: string | undefined;
  /** The ticket cache of a client without a keytab. Default: that of `kinit`. */
  readonly ticketCache?: string | undefined;
}

/** Where the library finds keys and tickets, and notes the tickets that it has seen. */
export type CredentialStore = Readonly<
  Partial<Record<'keytab' | 'client_keytab' | 'ccache' | 'rcache', string | undefined>>
>;

/** `kdc` is a client that is known to ask the KDC. */
type Side = 'client' | 'kdc' | 'server';

/** The server that a client expects: a principal, or a service on a host. */
export type KerberosTarget =
  { readonly principal: string } | { readonly service: string; readonly host: string };

/** All principals of a keytab that have this service, on any host. */
interface KerberosService {
  readonly service: string;
}

/** The result of a token. */
interface ContextStep {
  /** Empty when there is nothing to send. */
  readonly token: Uint8Array;
  readonly isEstablished: boolean;
}

/**
 * Each side takes one thread of the pool, so that the others remain for the transaction log, and a
 * client that waits for the KDC stops neither a server nor a client with a ticket.
 */
const threads = { client: new Slots(1), kdc: new Slots(1), server: new Slots(1) };

/**
 * A Kerberos security context, and the owner of its native memory. Credentials are acquired for
 * each context, so a new keytab or ticket is used at once. Methods throw `SaslError`.
 */
export class GssContext {
  readonly #library = GssLibrary.load();
  readonly #side: Side;
  readonly #name: string | KerberosService;
  readonly #store: () => CredentialStore;
  readonly #lifeSeconds: [number] = [0];
  readonly #closed = new AbortController();
  readonly #ownName: Handle = [null];
  readonly #peerName: Handle = [null];
  readonly #credential: Handle = [null];
  readonly #context: Handle = [null];
  readonly #output = emptyBuffer();
  /** The token of the step in progress, which another thread reads; null between steps. */
  #input: Uint8Array | null = null;

  /**
   * @param name this side's principal. `*` is a client's default one, or all of a server's keytab
   * @param store called when the credentials are acquired
   */
  constructor(
    side: Side,
    name: string | KerberosService | undefined,
    store: () => CredentialStore,
  ) {
    this.#side = side;
    this.#name = name ?? '*';
    this.#store = store;
  }

  /** Calls back when no step that a client has begun so far needs its credentials any more. */
  static async afterClientSteps(callback: () => void): Promise<void> {
    await threads.client.acquire(new AbortController().signal);
    threads.client.release();
    callback();
  }

  /** For how long a client's ticket was still valid at its last step, ms. */
  get lifeMs(): number {
    return 1000 * this.#lifeSeconds[0];
  }

  /** The principal whose key has opened the ticket, once a server's context is established. */
  get acceptor(): string {
    const [library, name] = [this.#library, [null] as Handle];
    library.call('inquire_context', this.#context[0], null, name, null, null, null, null, null);
    try {
      return displayName(name);
    } finally {
      library.call('release_name', name);
    }
  }

  /** The principal of the client, once a server's context is established. */
  get peer(): string {
    return displayName(this.#peerName);
  }

  /** Acquires the credentials on this thread, where the library's messages have more detail. */
  acquireNow(): void {
    this.#library.call('acquire_cred_from', ...this.#credentialArguments());
  }

  /** Handles a token on the client's side. The first step may ask the KDC for tickets. */
  initiate(target: KerberosTarget, token: Uint8Array): Promise<ContextStep> {
    return this.#step(token, (input) => {
      if (this.#peerName[0] === null) {
        if ('principal' in target) importName(target.principal, 'principal', this.#peerName);
        else importName(`${target.service}@${target.host}`, 'service', this.#peerName);
      }
      return this.#library.callInPool(
        'init_sec_context',
        this.#credential[0],
        this.#context,
        this.#peerName[0],
        kerberosMechanism,
        contextFlags,
        0,
        null,
        bufferOf(input),
        null,
        this.#output,
        null,
        this.#lifeSeconds,
      );
    });
  }

  /** Handles a token on the server's side. Reads the keytab and writes the replay cache. */
  accept(token: Uint8Array): Promise<ContextStep> {
    return this.#step(token, (input) =>
      this.#library.callInPool(
        'accept_sec_context',
        this.#context,
        this.#credential[0],
        bufferOf(input),
        null,
        this.#peerName,
        null,
        this.#output,
        null,
        null,
        null,
      ),
    );
  }

  /** Signs a message. */
  wrap(message: Uint8Array): Uint8Array {
    this.#library.call('wrap', this.#context[0], 0, 0, bufferOf(message), null, this.#output);
    return this.#library.take(this.#output);
  }

  /** Verifies a token of the other side's `wrap`, and returns the message. */
  unwrap(token: Uint8Array): Buffer {
    this.#library.call(
      'unwrap',
      this.#context[0],
      bufferOf(copyToken(token)),
      this.#output,
      null,
      null,
    );
    return this.#library.take(this.#output);
  }

  /** Releases the native memory, at the end of the step in progress if there is one. Idempotent. */
  close(): void {
    this.#closed.abort(new SaslError('the exchange has ended'));
    if (this.#input !== null) return;
    const library = this.#library;
    if (this.#context[0] !== null) library.call('delete_sec_context', this.#context, null);
    library.call('release_cred', this.#credential);
    library.call('release_name', this.#ownName);
    library.call('release_name', this.#peerName);
    library.call('release_buffer', this.#output);
  }

  async #step(
    token: Uint8Array,
    call: (input: Uint8Array) => Promise<boolean>,
  ): Promise<ContextStep> {
    const input = copyToken(token);
    const { signal } = this.#closed;
    await threads[this.#side].acquire(signal);
    this.#input = input;
    try {
      if (this.#credential[0] === null) {
        await this.#library.callInPool('acquire_cred_from', ...this.#credentialArguments());
      }
      signal.throwIfAborted();
      const isEstablished = await call(input);
      signal.throwIfAborted();
      return { token: this.#library.take(this.#output), isEstablished };
    } finally {
      threads[this.#side].release();
      this.#input = null;
      if (signal.aborted) this.close();
    }
  }

  #credentialArguments(): unknown[] {
    const name = this.#name;
    if (typeof name !== 'string') importName(`${name.service}@`, 'service', this.#ownName);
    else if (name !== '*') importName(name, 'principal', this.#ownName);
    const elements = Object.entries(this.#store()).flatMap(([key, value]) =>
      value === undefined ? [] : [{ key, value }],
    );
    const store = elements.length === 0 ? null : { count: elements.length, elements };
    const mechanisms = { count: 1, elements: [kerberosMechanism] };
    return [
      this.#ownName[0],
      0,
      mechanisms,
      usages[this.#side],
      store,
      this.#credential,
      null,
      null,
    ];
  }
}

function copyToken(token: Uint8Array): Uint8Array {
  if (token.length <= kerberosTokenBytesMax) return Buffer.from(token);
  throw new SaslError(`the Kerberos token is longer than ${kerberosTokenBytesMax} bytes`);
}

/** `GSS_C_INITIATE` and `GSS_C_ACCEPT`. */
const usages = { client: 1, kdc: 1, server: 2 };
/** `GSS_C_MUTUAL_FLAG`, `GSS_C_SEQUENCE_FLAG` and `GSS_C_INTEG_FLAG`. */
const contextFlags = 2 | 8 | 32;

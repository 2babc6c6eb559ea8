import { createRequire } from 'node:module';
import { SaslError } from '@meerkat/protocol';
import type * as Koffi from 'koffi';

/** A variable in which the library stores a pointer to a name, a credential or a context. */
export type Handle = [pointer: unknown];

/** A `gss_buffer_desc`, which has the same fields as a `gss_OID_desc`. */
export interface GssBuffer {
  length: number | bigint;
  value: unknown;
}

/** No key distribution centre has answered. Another attempt may succeed. */
export class KdcUnreachableError extends SaslError {}

/** The keytab has no key with the version number that a ticket names. */
export class KeyVersionError extends SaslError {}

/** The parameters of each function `gss_<name>` after `minor_status` (RFC 2744). */
const parameters = {
  import_name: 'GssBuffer *text, GssOid *type, _Out_ void **name',
  canonicalize_name: 'void *name, GssOid *mechanism, _Out_ void **canonical',
  display_name: 'void *name, _Out_ GssBuffer *text, void *type',
  display_status:
    'uint32_t status, int type, void *mechanism, _Inout_ uint32_t *more, _Out_ GssBuffer *text',
  acquire_cred_from:
    'void *name, uint32_t seconds, GssOidSet *mechanisms, int usage, GssStore *store, _Out_ void **credential, void *actual, void *lifetime',
  init_sec_context:
    'void *credential, _Inout_ void **context, void *target, GssOid *mechanism, uint32_t wanted, uint32_t seconds, void *bindings, GssBuffer *input, void *actual, _Out_ GssBuffer *output, void *flags, _Out_ uint32_t *lifetime',
  accept_sec_context:
    '_Inout_ void **context, void *credential, GssBuffer *input, void *bindings, _Out_ void **client, void *mechanism, _Out_ GssBuffer *output, void *flags, void *lifetime, void *delegated',
  inquire_context:
    'void *context, void *client, _Out_ void **server, void *lifetime, void *mechanism, void *flags, void *local, void *open',
  wrap: 'void *context, int encrypt, uint32_t qop, GssBuffer *input, void *state, _Out_ GssBuffer *output',
  unwrap: 'void *context, GssBuffer *input, _Out_ GssBuffer *output, void *state, void *qop',
  release_buffer: '_Inout_ GssBuffer *buffer',
  release_name: '_Inout_ void **name',
  release_cred: '_Inout_ void **credential',
  delete_sec_context: '_Inout_ void **context, void *output',
};

/** The functions `krb5_<name>` for which GSS-API has no counterpart. All return 0 or an error. */
const krb5Parameters = {
  init_context: '_Out_ void **context',
  get_host_realm: 'void *context, const char *host, _Out_ void **realms',
  free_host_realm: 'void *context, void *realms',
  cc_resolve: 'void *context, const char *name, _Out_ void **cache',
  cc_destroy: 'void *context, void *cache',
};

type Krb5Call = (name: keyof typeof krb5Parameters, ...args: unknown[]) => boolean;
type FunctionName = keyof typeof parameters;
type NativeFunction = ReturnType<ReturnType<typeof Koffi.load>['func']>;

/** The GSS-API library of MIT Kerberos, called through the optional package `koffi`. */
export class GssLibrary {
  static #loaded: GssLibrary | null = null;
  readonly #koffi = loadKoffi();
  readonly #functions: Readonly<Record<FunctionName, NativeFunction>>;
  readonly #krb5: Readonly<Record<string, NativeFunction>>;
  readonly #freeContext: NativeFunction;

  /**
   * Returns the library, which the first call loads.
   *
   * @throws SaslError that names the package to install
   */
  static load(): GssLibrary {
    GssLibrary.#loaded ??= new GssLibrary();
    return GssLibrary.#loaded;
  }

  private constructor() {
    const koffi = this.#koffi;
    const library = openLibrary(koffi);
    // Names of types are global in koffi, and a process can have several copies of this module.
    const prefix = `Gss${crypto.randomUUID().replaceAll('-', '')}`;
    koffi.struct(`${prefix}Buffer`, { length: 'size_t', value: 'void *' });
    const oid = koffi.struct(`${prefix}Oid`, { length: 'uint32_t', value: 'void *' });
    koffi.struct(`${prefix}OidSet`, { count: 'size_t', elements: koffi.pointer(oid) });
    const entry = koffi.struct({ key: 'const char *', value: 'const char *' });
    koffi.struct(`${prefix}Store`, { count: 'uint32_t', elements: koffi.pointer(entry) });
    const functions = Object.entries(parameters).map(([name, list]) => [
      name,
      library.func(
        `uint32_t gss_${name}(_Out_ uint32_t *minor, ${list.replaceAll('Gss', prefix)})`,
      ),
    ]);
    this.#functions = Object.fromEntries(functions) as Record<FunctionName, NativeFunction>;
    // The dynamic linker finds them in a library on which this one depends.
    this.#krb5 = Object.fromEntries(
      Object.entries(krb5Parameters).map(([name, list]) => [
        name,
        library.func(`int32_t krb5_${name}(${list})`),
      ]),
    );
    this.#freeContext = library.func('void krb5_free_context(void *context)');
  }

  /** Calls functions of Kerberos itself on this thread. Does nothing if krb5.conf is unusable. */
  withKrb5(use: (call: Krb5Call) => void): void {
    const context: Handle = [null];
    if (this.#krb5.init_context?.(context) !== 0) return;
    try {
      use((name, ...args) => this.#krb5[name]?.(context[0], ...args) === 0);
    } finally {
      this.#freeContext(context[0]);
    }
  }

  /** Copies the first string of a list that the library has returned. */
  firstString([list]: Handle): string {
    return (this.#koffi.decode(list, 'const char *') as string | null) ?? '';
  }

  /**
   * Calls a function on this thread.
   *
   * @throws SaslError with the library's description of the failure
   */
  call(name: FunctionName, ...args: unknown[]): void {
    const minor: [number] = [0];
    const major = this.#functions[name](minor, ...args) as number;
    this.#check(major, minor[0]);
  }

  /**
   * Calls a function in the thread pool. The caller must keep the buffers in `args` alive.
   *
   * @returns false when the function needs another token
   * @throws SaslError with the library's description of the failure
   */
  async callInPool(name: FunctionName, ...args: unknown[]): Promise<boolean> {
    const minor: [number] = [0];
    const major = await new Promise<number>((resolve, reject) => {
      this.#functions[name].async(minor, ...args, (error: Error | null, status: number) => {
        if (error) reject(error);
        else resolve(status);
      });
    });
    this.#check(major, minor[0]);
    return (major & continueNeeded) === 0;
  }

  /** Copies a buffer that the library has filled, and releases it. */
  take(buffer: GssBuffer): Buffer {
    const length = Number(buffer.length);
    const bytes =
      length === 0 ? [] : (this.#koffi.decode(buffer.value, 'uint8_t', length) as Uint8Array);
    this.call('release_buffer', buffer);
    return Buffer.from(bytes);
  }

  #check(major: number, minor: number): void {
    if ((major & errorBits) === 0) return;
    const text = emptyBuffer();
    // The library reports a minor status of 0 as a number that it counts up from 100,000.
    const isDetailed = minor !== 0 && (minor < 100_000 || minor > 200_000);
    this.#functions.display_status([0], ...(isDetailed ? [minor, 2] : [major, 1]), null, [0], text);
    const message = `Kerberos reports: ${this.take(text).toString()}`;
    if (minor === kdcUnreachable) throw new KdcUnreachableError(message);
    throw minor === badKeyVersion ? new KeyVersionError(message) : new SaslError(message);
  }
}

/** Describes bytes for the library, without copying them. */
export function bufferOf(bytes: Uint8Array): GssBuffer {
  return { length: bytes.length, value: bytes };
}

/** A buffer for the library to fill. */
export function emptyBuffer(): GssBuffer {
  return { length: 0, value: null };
}

function loadKoffi(): typeof Koffi {
  try {
    // Bundlers leave this call alone; they cannot include a native module.
    return createRequire(import.meta.url)('koffi') as typeof Koffi;
  } catch (cause) {
    throw new SaslError('Kerberos needs the package koffi: run "npm install koffi"', { cause });
  }
}

function openLibrary(koffi: typeof Koffi): ReturnType<typeof Koffi.load> {
  try {
    // The default of 128 KB leaves little room for the resolver, which looks up the KDC.
    koffi.config({ async_stack_size: 1024 * 1024 });
  } catch {
    // The application uses koffi too, and has fixed its settings.
  }
  try {
    return koffi.load('libgssapi_krb5.so.2');
  } catch (cause) {
    throw new SaslError(
      'Kerberos needs libgssapi_krb5.so.2 of MIT Kerberos: install libgssapi-krb5-2 (Debian) or krb5-libs (Red Hat, Alpine)',
      { cause },
    );
  }
}

/** `GSS_ERROR`. */
const errorBits = 0xffff_0000;
/** `GSS_S_CONTINUE_NEEDED`. */
const continueNeeded = 1;
/** `KRB5_KDC_UNREACH`. */
const kdcUnreachable = -1765328228 >>> 0;
/** `KRB5KRB_AP_ERR_BADKEYVER`. */
const badKeyVersion = -1765328340 >>> 0;

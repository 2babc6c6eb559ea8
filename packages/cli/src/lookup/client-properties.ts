import type { ConnectOptions, TlsOptions, TlsStore } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { fileLimits, keyBeside, passwordIn, readBytesSync } from '@meerkat/protocol/node';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { NamedFiles } from './named-files.ts';
import { warnOnce } from './warn-once.ts';

/**
 * Translates the properties of Java's client (`ZKClientConfig`) to options of `connect`.
 *
 * TLS: `zookeeper.client.secure` and `zookeeper.ssl.*` as in `ClientX509Util`. The type of a key
 * store is detected from its content. `ssl.server.trustStore` is for servers that accept clients.
 *
 * @throws CliError with exit code 2 for a security property that is not supported: connecting
 * without it would be less secure than requested
 */
export function clientOptionsOf(
  properties: ReadonlyMap<string, string>,
  files: NamedFiles = new NamedFiles(),
): ConnectOptions {
  const timeoutMs = Number(properties.get('zookeeper.request.timeout'));
  const watchReset = properties.get('zookeeper.disableAutoWatchReset');
  const isSecure = properties.get('zookeeper.client.secure')?.toLowerCase() === 'true';
  return {
    ...(timeoutMs > 0 ? { requestTimeoutMs: timeoutMs } : {}),
    ...(watchReset === undefined ? {} : { rearmWatches: watchReset !== 'true' }),
    ...sizeLimitsOf(properties.get('jute.maxbuffer')),
    ...(isSecure ? { tls: tlsOf(properties, files) } : {}),
  };
}

/** The key only raises limits, because Java's client does not apply it to requests. */
function sizeLimitsOf(maxBuffer = ''): ConnectOptions {
  const bytes = Number(maxBuffer);
  if (!Number.isInteger(bytes) || bytes < 0 || bytes >= 2 ** 31) {
    warnOnce('jute.maxbuffer has no effect; write a number of bytes below 2 GiB, such as 4194304');
    return {};
  }
  return {
    ...(bytes > clientDefaults.requestBytesMax && { requestBytesMax: bytes }),
    ...(bytes > clientDefaults.replyBytesMax && { replyBytesMax: bytes }),
  };
}

function tlsOf(properties: ReadonlyMap<string, string>, files: NamedFiles): TlsOptions {
  for (const name of ['crl', 'ocsp', 'context.supplier.class']) {
    const value = properties.get(prefix + name);
    if (value === undefined || value === 'false') continue;
    throw unusableProperty(prefix + name, value, 'this client does not support it');
  }
  for (const [key, own] of Object.entries(jvmDefaults)) {
    const value = properties.get(key);
    if (!value || value === 'false' || properties.get(prefix + own)) continue;
    throw unusableProperty(key, value, `which only a JVM reads; set ${prefix}${own}`);
  }
  const find = (name: string) => storeOf(properties, name, files);
  const keyStore = find('client.keyStore') ?? find('keyStore');
  const trustStore = find('trustStore');
  const ciphers = properties.get(`${prefix}ciphersuites`);
  const hostnameVerification = properties.get(`${prefix}hostnameVerification`) !== 'false';
  return {
    hostnameVerification,
    minVersion: oldestProtocol(properties),
    ...(keyStore === null ? {} : identityIn(keyStore, files)),
    ...(trustStore === null
      ? {}
      : { trustStore: { ...trustStore, store: files.forTls(trustStore.store) } }),
    ...(ciphers === undefined ? {} : { ciphers: cipherList(ciphers) }),
  };
}

type StoreFile = TlsStore & { readonly store: string };

function identityIn({ store: path, ...password }: StoreFile, files: NamedFiles): TlsOptions {
  const store = files.forTls(path);
  const key = files.read(path, () => keyBeside(path));
  if (key === null) return { keyStore: { store, ...password } };
  return { cert: store, key: files.forTls(key, path), ...password };
}

function storeOf(
  properties: ReadonlyMap<string, string>,
  name: string,
  files: NamedFiles,
): StoreFile | null {
  const store = properties.get(`${prefix}${name}.location`);
  if (store === undefined || store === '') return null;
  const passphrase = passphraseOf(properties, name, files);
  return passphrase === undefined ? { store } : { store, passphrase };
}

/** The password, or the content of the password file. As in Java, the file has precedence. */
function passphraseOf(
  properties: ReadonlyMap<string, string>,
  name: string,
  files: NamedFiles,
): string | undefined {
  const key = `${prefix}${name}.passwordPath`;
  const file = properties.get(key);
  if (file === undefined || file === '') return properties.get(`${prefix}${name}.password`);
  try {
    return passwordIn(files.read(file, () => readBytesSync(file, fileLimits.valueBytesMax)));
  } catch (error) {
    throw unusableProperty(key, file, errorText(error));
  }
}

function oldestProtocol(properties: ReadonlyMap<string, string>): 'TLSv1.2' | 'TLSv1.3' {
  const key = [`${prefix}enabledProtocols`, `${prefix}protocol`].find((one) => properties.has(one));
  if (key === undefined) return 'TLSv1.2';
  const text = properties.get(key) ?? '';
  const names = text.split(',').map((name) => name.trim());
  if (names.includes('TLSv1.2') || names.includes('TLS')) return 'TLSv1.2';
  if (names.includes('TLSv1.3')) return 'TLSv1.3';
  throw unusableProperty(key, text, 'expected TLSv1.2 or TLSv1.3');
}

/** Converts Java's names of cipher suites to OpenSSL's. The names for TLS 1.3 are the same. */
function cipherList(names: string): string {
  return names
    .split(',')
    .map((name) => openSslName(name.trim()))
    .join(':');
}

function openSslName(name: string): string {
  const [exchange = '', cipher] = name.replace(/^TLS_/, '').split('_WITH_');
  if (cipher === undefined) return name;
  const short = cipher
    .replace(/_(128|256)/, '$1')
    .replace('_CBC', '')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-');
  return exchange === 'RSA' ? short : `${exchange.replaceAll('_', '-')}-${short}`;
}

function unusableProperty(key: string, value: string, reason: string): CliError {
  return new CliError(`Cannot configure TLS: ${key} is "${value}", ${reason}`, invalidInvocation);
}

const clientDefaults = { requestBytesMax: 1_048_575, replyBytesMax: 67_108_864 };

const prefix = 'zookeeper.ssl.';

/** Checks that Java's client takes from the JVM, unless its own key is set. */
const jvmDefaults = {
  'javax.net.ssl.trustStore': 'trustStore.location',
  'com.sun.net.ssl.checkRevocation': 'crl',
};

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, hash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { temporaryDirectory } from '../paths.ts';

/*
 * Certificates for tests, in temporary directories. OpenSSL and keytool make them, so that Meerkat
 * reads the files that operators have. Everything needs the peer `openssl`; JKS stores and trust
 * stores also need `keytool`, which takes about half a second per store.
 */

/** The default password of key stores and trust stores. */
export const storePassword = 'changeit';

/** The formats of stores, as values of `ssl.keyStore.type`. */
export type StoreType = 'PEM' | 'PKCS12' | 'JKS';

/** The period in which a certificate or a revocation list is valid. */
export interface Validity {
  /** Default: the start of 2020. */
  readonly notBefore?: Date;
  /** Default: the start of 2099. */
  readonly notAfter?: Date;
}

/** A period that is over: `authority.issue('alice', expired)`. */
export const expired: Validity = { notAfter: new Date('2021-01-01') };

/** The content of a certificate. */
export interface CertificateOptions extends Validity {
  /** In OpenSSL's syntax, such as `/O=Lab/CN=alice`. Default: the name as the only `CN`. */
  readonly subject?: string;
  /** Host names and addresses. Default: localhost and 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** Extended key usages, by OpenSSL's names. Default: `serverAuth` and `clientAuth`. */
  readonly usages?: readonly string[];
  /** P-256 (default) or RSA with 2,048 bits. */
  readonly keyType?: 'ec' | 'rsa';
  /** An existing key in PEM, instead of a new one. */
  readonly key?: string;
  /** Further options of `openssl ca`, such as `-md sha1`. */
  readonly signing?: string;
  /** In OpenSSL's syntax, such as `crlDistributionPoints=URI:http://127.0.0.1:8000/`. */
  readonly extensions?: readonly string[];
}

/** The content of an authority's certificate. Its extensions replace the usual ones. */
export interface AuthorityOptions extends Omit<CertificateOptions, 'hosts' | 'usages' | 'subject'> {
  /** Default: the authority is a root. */
  readonly issuer?: TestAuthority;
}

/** A certificate authority. A second one issues foreign certificates. */
export class TestAuthority {
  readonly #directory = temporaryDirectory('pki');
  #files = 0;
  /** The authority's own certificate, PEM. The file is also a trust store. */
  readonly certPath = join(this.#directory, 'ca.pem');
  readonly keyPath = join(this.#directory, 'ca.key');
  /** The list of issued and revoked certificates, for `openssl ocsp -index`. */
  readonly indexPath = join(this.#directory, 'index.txt');
  /** The content of `certPath`. */
  readonly cert: string;

  constructor(name = 'Test CA', options: AuthorityOptions = {}) {
    writeFileSync(this.indexPath, '');
    writeFileSync(join(this.#directory, 'ca.cnf'), authorityConfiguration);
    const extensions = ['basicConstraints=critical,CA:true', 'keyUsage=keyCertSign,cRLSign'];
    const { issuer = this } = options;
    const flags = issuer === this ? ['-selfsign'] : [];
    issuer.#sign(join(this.#directory, 'ca'), `/CN=${name}`, { extensions, ...options }, flags);
    this.cert = readFileSync(this.certPath, 'utf8');
  }

  /** Creates a key and a certificate. Names may repeat. */
  issue(name: string, options: CertificateOptions = {}): TestCertificate {
    const { hosts = ['localhost', '127.0.0.1'], usages = ['serverAuth', 'clientAuth'] } = options;
    const names = hosts.map((host) => `${isIP(host) === 0 ? 'DNS' : 'IP'}:${host}`);
    const extensions = [
      ...(usages.length === 0 ? [] : [`extendedKeyUsage=${usages.join(',')}`]),
      ...(names.length === 0 ? [] : [`subjectAltName=${names.join(',')}`]),
      ...(options.extensions ?? []),
    ];
    const stem = this.#newStem();
    this.#sign(stem, options.subject ?? `/CN=${name}`, { ...options, extensions });
    return new TestCertificate(stem, this);
  }

  /** Adds a certificate to all later revocation lists, and returns it. */
  revoke(certificate: TestCertificate): TestCertificate {
    this.#runCa(['-revoke', certificate.certPath]);
    return certificate;
  }

  /** Writes a new revocation list, PEM, and returns its path. */
  revocationList(validity: Validity = {}): string {
    const path = `${this.#newStem()}.crl`;
    const [start, end] = timesOf(validity);
    this.#runCa(['-gencrl', '-crl_lastupdate', start, '-crl_nextupdate', end, '-out', path]);
    return path;
  }

  /** Returns the path of a store that trusts this authority. */
  trustStore(type: StoreType = 'PEM', password = storePassword): string {
    if (type === 'PEM') return this.certPath;
    const path = storePath(join(this.#directory, 'trust'), type, password);
    if (existsSync(path)) return path;
    const store = ['-keystore', path, '-storetype', type, '-storepass', password];
    keytool(['-importcert', '-alias', 'ca', '-file', this.certPath, ...store]);
    return path;
  }

  #sign(stem: string, subject: string, options: CertificateOptions, flags: string[] = []): void {
    const { key = newKey(options.keyType), extensions = [], signing } = options;
    writeFileSync(`${stem}.key`, key, { mode: 0o600 });
    writeFileSync(`${stem}.ext`, extensions.join('\n'));
    const request = `${stem}.csr`;
    openssl(['req', '-new', '-utf8', '-key', `${stem}.key`, '-subj', subject, '-out', request]);
    const [start, end] = timesOf(options);
    // Without extensions, OpenSSL 3.0 writes version 1.
    const extfile = extensions.length === 0 ? [] : ['-extfile', `${stem}.ext`];
    const files = ['-in', request, ...extfile, '-out', `${stem}.pem`];
    const more = [...flags, ...(signing?.split(' ') ?? [])];
    this.#runCa(['-notext', '-startdate', start, '-enddate', end, ...files, ...more]);
  }

  #runCa(args: readonly string[]): void {
    openssl(['ca', '-batch', '-preserveDN', '-config', 'ca.cnf', ...args], this.#directory);
  }

  #newStem(): string {
    return join(this.#directory, String(++this.#files));
  }
}

/** A key with its certificate. */
export class TestCertificate {
  readonly #stem: string;
  readonly authority: TestAuthority;
  readonly keyPath: string;
  readonly certPath: string;
  /** The key, the certificate and its authority as PEM texts: options of `tls.connect`. */
  readonly tls: { readonly key: string; readonly cert: string; readonly ca: string };

  constructor(stem: string, authority: TestAuthority) {
    this.#stem = stem;
    this.authority = authority;
    this.keyPath = `${stem}.key`;
    this.certPath = `${stem}.pem`;
    this.tls = {
      key: readFileSync(this.keyPath, 'utf8'),
      cert: readFileSync(this.certPath, 'utf8'),
      ca: authority.cert,
    };
  }

  /** Returns the path of a store with the key and the chain. PEM has no password. */
  keyStore(type: StoreType = 'PEM', password = storePassword): string {
    const path = storePath(this.#stem, type, password);
    if (existsSync(path)) return path;
    if (type === 'PEM') {
      writeFileSync(path, this.tls.key + this.tls.cert + this.tls.ca, { mode: 0o600 });
    } else if (type === 'PKCS12') {
      const files = ['-in', this.keyStore('PEM'), '-out', path];
      openssl(['pkcs12', '-export', '-name', 'key', '-passout', `pass:${password}`, ...files]);
    } else {
      const source = ['-srckeystore', this.keyStore('PKCS12', password), '-srcstorepass', password];
      const target = ['-destkeystore', path, '-deststoretype', type, '-deststorepass', password];
      keytool(['-importkeystore', ...source, ...target]);
    }
    return path;
  }

  /**
   * The keys that make Meerkat or Java use this certificate and trust its authority.
   *
   * @param prefix `ssl.`, `ssl.quorum.`, or `zookeeper.ssl.` for a Java client
   */
  settings(prefix: string, type: StoreType = 'PEM'): Record<string, string> {
    const stores = { keyStore: this.keyStore(type), trustStore: this.authority.trustStore(type) };
    const settings: Record<string, string> = {};
    for (const [store, path] of Object.entries(stores)) {
      settings[`${prefix}${store}.location`] = path;
      settings[`${prefix}${store}.type`] = type;
      if (type !== 'PEM') settings[`${prefix}${store}.password`] = storePassword;
    }
    return settings;
  }
}

/** OpenSSL removes other attributes from a subject. */
const subjectAttributes = 'DC C ST L street O OU UID serialNumber CN emailAddress'.split(' ');

const authorityConfiguration = `[ca]
default_ca = authority
[authority]
certificate = ca.pem
private_key = ca.key
database = index.txt
new_certs_dir = .
rand_serial = yes
default_md = sha256
unique_subject = no
policy = policy
[policy]
${subjectAttributes.map((name) => `${name} = optional`).join('\n')}
`;

function newKey(type: CertificateOptions['keyType']): string {
  const { privateKey } =
    type === 'rsa'
      ? generateKeyPairSync('rsa', { modulusLength: 2048 })
      : generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}

function storePath(stem: string, type: StoreType, password: string): string {
  const ending = { PEM: 'pem', PKCS12: 'p12', JKS: 'jks' }[type];
  return `${stem}-${hash('sha256', password).slice(0, 8)}.${ending}`;
}

/** Start and end in OpenSSL's format, such as 20200101000000Z. */
function timesOf(validity: Validity): [string, string] {
  const { notBefore = new Date('2020-01-01'), notAfter = new Date('2099-01-01') } = validity;
  const format = (date: Date): string => date.toISOString().replace(/[-:T]|\.\d+/g, '');
  return [format(notBefore), format(notAfter)];
}

/** Runs OpenSSL and returns its output. */
export function openssl(args: readonly string[], cwd?: string): Buffer {
  return execFileSync('openssl', args, { cwd, stdio: 'pipe' });
}

/** Runs keytool without questions. */
export function keytool(args: readonly string[]): void {
  execFileSync('keytool', ['-J-XX:TieredStopAtLevel=1', ...args, '-noprompt'], { stdio: 'pipe' });
}

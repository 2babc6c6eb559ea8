import { statSync } from 'node:fs';
import type { AuthClient, Authenticator } from '@meerkat/engine';
import { clientPortService, parseNameRules, type Secret } from '@meerkat/protocol';
import type * as Sasl from '@meerkat/security/sasl';
import { serverLimits } from '../../base/limits.ts';
import { isLoopback } from '../../base/loopback.ts';
import { ConfigurationError } from '../../configuration/settings/configuration-error.ts';
import type { SaslSettings } from '../../configuration/settings/sasl-settings.ts';
import type { Log } from '../../logging/log.ts';
import { recordReload } from '../../logging/security-events.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import { KerberosExchange } from './kerberos-exchange.ts';
import { type MechanismFactory, SaslAuthenticator } from './sasl-authenticator.ts';

/** SASL on the client port, with the newest usable content of the JAAS file. */
export class ClientSasl {
  readonly authenticator: Authenticator;
  readonly #sasl: typeof Sasl;
  readonly #settings: SaslSettings;
  readonly #log: Log;
  readonly #dataDir: string | undefined;
  readonly #slots: Sasl.Slots;
  #createMechanism: MechanismFactory;
  #hasWarnedOfPlainPort = false;
  #reloadError: string | null = null;

  /**
   * Reads the JAAS file, now and after each change.
   *
   * @param memberSections the sections that SASL between members uses
   * @returns null without a file, or with one that lacks the section for clients
   * @throws ConfigurationError
   */
  static async load(
    settings: SaslSettings,
    memberSections: readonly string[],
    environment: SecurityEnvironment,
  ): Promise<ClientSasl | null> {
    const { jaasFile, kerberosConfig, section, properties } = settings;
    if (jaasFile === null) return null;
    // The Kerberos library has no other way to receive it.
    if (kerberosConfig !== null) process.env.KRB5_CONFIG = kerberosConfig;
    const sasl = await import('@meerkat/security/sasl');
    let loaded: ClientSasl | null = null;
    await environment.files.watch(
      [sasl.JaasFile.pathOf(jaasFile)],
      () => loaded === null || loaded.#reload(jaasFile),
    );
    try {
      const file = new sasl.JaasFile(jaasFile, properties);
      logWarnings(file, environment.log);
      if (!file.sections.includes(section)) {
        if (section !== 'Server' || !isOnlyForMembers(file, memberSections)) {
          environment.log.warn(
            `clients cannot sign in with SASL, because the JAAS file has no section ${section}; if they should, add it and restart`,
            { file: file.path, sections: file.sections.join(', ') },
          );
        }
        return null;
      }
      loaded = new ClientSasl(sasl, settings, environment, file);
      return loaded;
    } catch (error) {
      if (!(error instanceof sasl.JaasError)) throw error;
      throw new ConfigurationError(environment.place, error.message);
    }
  }

  private constructor(
    sasl: typeof Sasl,
    settings: SaslSettings,
    { clock, log, dataDir }: SecurityEnvironment,
    file: Sasl.JaasFile,
  ) {
    this.#sasl = sasl;
    this.#dataDir = dataDir;
    this.#settings = settings;
    this.#log = log;
    this.#slots = new sasl.Slots(serverLimits.kerberosExchangesMax);
    this.#createMechanism = this.#read(file);
    this.authenticator = new SaslAuthenticator(clock, (client) => this.#createMechanism(client));
  }

  /** Whether the file has changed and cannot be used. */
  get hasReloadFailed(): boolean {
    return this.#reloadError !== null;
  }

  /** The lines for `mntr`. */
  get metrics(): [string, number][] {
    return [['meerkat_sasl_reload_failed', this.hasReloadFailed ? 1 : 0]];
  }

  /** Returns false to be called again: a missing keytab or file descriptor may appear later. */
  #reload(location: string): boolean {
    try {
      const file = new this.#sasl.JaasFile(location, this.#settings.properties);
      this.#createMechanism = this.#read(file);
      logWarnings(file, this.#log);
      this.#reloadError = null;
      recordReload(this.#log, [location], 'success');
      return true;
    } catch (error) {
      const { message } = error as Error;
      if (message === this.#reloadError) return false;
      this.#reloadError = message;
      recordReload(this.#log, [location], 'failure');
      this.#log.error('the JAAS file could not be reloaded; its previous content stays in use', {
        error: message,
      });
      return false;
    }
  }

  #read(file: Sasl.JaasFile): MechanismFactory {
    const login = file.serverLogin(this.#settings.section);
    return login.mechanism === 'GSSAPI'
      ? this.#useKerberos(file, login)
      : this.#useDigest(file, new Map(login.users));
  }

  #useDigest(file: Sasl.JaasFile, users: Map<string, Secret>): MechanismFactory {
    const { fipsMode, section, superPassword } = this.#settings;
    if (fipsMode) {
      throw file.error(
        `the section ${section} needs DIGEST-MD5, but fips-mode is true; use Kerberos, or remove fips-mode`,
      );
    }
    if (superPassword !== null) users.set('super', superPassword);
    if (process.platform !== 'win32' && (statSync(file.path).mode & 0o004) !== 0) {
      this.#log.warn(
        'all users of this machine can read the passwords in the JAAS file; run chmod o-r on it',
        { file: file.path },
      );
    }
    this.#log.info('clients can sign in with DIGEST-MD5', { file: file.path, users: users.size });
    return (client) => {
      this.#warnOfPlainPort(client);
      return this.#sasl.createSaslServer({ mechanism: 'DIGEST-MD5', users }, clientPortService);
    };
  }

  #useKerberos(file: Sasl.JaasFile, login: Sasl.KerberosLogin): MechanismFactory {
    const sasl = this.#sasl;
    const { nameRules, removeHost, removeRealm, section } = this.#settings;
    try {
      sasl.checkKerberosServer(login);
    } catch (error) {
      if (!(error instanceof sasl.SaslError)) throw error;
      throw file.error(
        `the Krb5LoginModule of the section ${section} does not work. ${error.message}`,
      );
    }
    const defaultRealm = sasl.defaultRealm();
    if (defaultRealm === null) {
      throw file.error(
        'Kerberos has no default_realm; add it to /etc/krb5.conf, or set java.security.krb5.conf',
      );
    }
    const mapping = { rules: parseNameRules(nameRules), defaultRealm, removeHost, removeRealm };
    this.#log.info('clients can sign in with Kerberos', {
      principal: login.principal,
      defaultRealm,
    });
    return () =>
      new KerberosExchange(
        sasl.createSaslServer(login, clientPortService, this.#dataDir),
        mapping,
        this.#slots,
      );
  }

  #warnOfPlainPort({ secure, address }: AuthClient): void {
    if (this.#hasWarnedOfPlainPort || secure || isLoopback(address)) return;
    this.#hasWarnedOfPlainPort = true;
    this.#log.warn(
      'a client uses DIGEST-MD5 without TLS, so its password can be guessed from recorded traffic; use secureClientPort',
      { address },
    );
  }
}

/** Whether every section has another known purpose, so that none can be a misspelt `Server`. */
function isOnlyForMembers({ sections }: Sasl.JaasFile, memberSections: readonly string[]): boolean {
  if (memberSections.length === 0) return false;
  return sections.every((name) => name === 'Client' || memberSections.includes(name));
}

function logWarnings(file: Sasl.JaasFile, log: SecurityEnvironment['log']): void {
  for (const warning of file.warnings)
    log.warn(`a name or password in the JAAS file may be misread: ${warning}`, { file: file.path });
}

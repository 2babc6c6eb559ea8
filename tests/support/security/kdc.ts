import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgramOk } from '../child-processes.ts';
import { temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import { RunningProgram } from '../running-program.ts';

/** The default realm of `TestKdc`. */
export const realm = 'LAB.EXAMPLE';
/** A second realm, whose users the first one trusts. Name it in each of its principals. */
export const trustedRealm = 'CORP.EXAMPLE';

/**
 * A key distribution centre of MIT Kerberos on loopback; needs the peer `krb5kdc`. It sets the
 * Kerberos variables of this process, which child processes inherit, so a test file has one.
 */
export class TestKdc {
  readonly directory: string = temporaryDirectory('kdc');
  /** krb5.conf. Java needs it as the property `java.security.krb5.conf`. */
  readonly configFile: string = join(this.directory, 'krb5.conf');
  readonly #realm: string;
  readonly #realms: string[];
  #program: RunningProgram | undefined;

  private constructor(realmName: string) {
    this.#realm = realmName;
    this.#realms = [realmName];
  }

  /** Creates the realm with a keytab for each principal, which is given without the realm. */
  static async start(principals: readonly string[], realmName = realm): Promise<TestKdc> {
    const kdc = new TestKdc(realmName);
    kdc.#configure(await freePort());
    await runProgramOk('/usr/sbin/kdb5_util', [
      'create',
      '-s',
      '-r',
      realmName,
      '-P',
      'master key',
    ]);
    await kdc.admin(
      ...principals.flatMap((name) => [
        `addprinc -randkey ${name}`,
        `ktadd -k ${kdc.keytab(name)} ${name}`,
      ]),
    );
    await kdc.restart();
    return kdc;
  }

  /** Adds `trustedRealm` with a keytab for each of its principals, and restarts the KDC. */
  async addTrustedRealm(principals: readonly string[]): Promise<void> {
    const trust = `addprinc -pw trust krbtgt/${this.#realm}@${trustedRealm}`;
    const create = ['create', '-s', '-r', trustedRealm, '-P', 'master key'];
    const commands = principals.flatMap((name) => [
      `addprinc -randkey ${name}`,
      `ktadd -k ${this.keytab(name)} ${name}`,
    ]);
    await runProgramOk('/usr/sbin/kdb5_util', create);
    const input = `${[trust, ...commands].join('\n')}\n`;
    await runProgramOk('/usr/sbin/kadmin.local', ['-r', trustedRealm], { input });
    await this.admin(trust);
    this.#realms.push(trustedRealm);
    await this.close();
    await this.restart();
  }

  /** The path of a principal's keytab. */
  keytab(principal: string): string {
    return join(this.directory, `${principal.replaceAll('/', '_')}.keytab`);
  }

  /** A section of a JAAS file with a principal and its keytab. */
  jaasSection(section: string, principal: string): string {
    return `${section} {
  com.sun.security.auth.module.Krb5LoginModule required
  useKeyTab=true storeKey=true useTicketCache=false
  keyTab="${this.keytab(principal)}" principal="${principal.includes('@') ? principal : `${principal}@${this.#realm}`}";
};
`;
  }

  /** Puts a ticket of `principal` into the default ticket cache. */
  async kinit(principal: string): Promise<void> {
    await runProgramOk('/usr/bin/kinit', ['-k', '-t', this.keytab(principal), principal]);
  }

  /** Runs commands of `kadmin`. */
  async admin(...commands: readonly string[]): Promise<void> {
    await runProgramOk('/usr/sbin/kadmin.local', [], { input: `${commands.join('\n')}\n` });
  }

  /** Starts the KDC after `close`, and waits until it serves. */
  async restart(): Promise<void> {
    this.#program = new RunningProgram(
      ['-n', ...this.#realms.flatMap((one) => ['-r', one])],
      this.directory,
      ['/usr/sbin/krb5kdc'],
    );
    await this.#program.printed(/commencing operation/);
  }

  /** Stops or continues the KDC, whose port stays open. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#program?.signal(signal);
  }

  async close(): Promise<void> {
    await this.#program?.close('SIGKILL');
  }

  #configure(port: number): void {
    const address = `127.0.0.1:${port}`;
    writeFileSync(
      this.configFile,
      `[libdefaults]
  default_realm = ${this.#realm}
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  qualify_shortname = ""
  rdns = false
  udp_preference_limit = 1
[realms]
  ${this.#realm} = {
    kdc = ${address}
    kdc_listen = ${address}
    kdc_tcp_listen = ${address}
    database_name = ${this.directory}/principals
    key_stash_file = ${this.directory}/stash
  }
  ${trustedRealm} = {
    kdc = ${address}
    kdc_listen = ${address}
    kdc_tcp_listen = ${address}
    database_name = ${this.directory}/trusted-principals
    key_stash_file = ${this.directory}/trusted-stash
  }
[logging]
  kdc = STDERR
`,
    );
    Object.assign(process.env, {
      KRB5_CONFIG: this.configFile,
      KRB5_KDC_PROFILE: this.configFile,
      KRB5CCNAME: `FILE:${this.directory}/tickets`,
      KRB5RCACHEDIR: this.directory,
    });
  }
}

import { statSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { sep } from 'node:path';
import { errorText, Secret } from '@meerkat/protocol';
import { plainBytes, readBytesSync } from '@meerkat/protocol/node';
import { jaasBytesMax } from '../base/limits.ts';
import type { KerberosLogin } from '../gssapi/gss-context.ts';
import { JaasError, type JaasModule, parseJaas } from './parse-jaas.ts';

/** The credentials with which a server checks clients. */
export type ServerLogin =
  { readonly mechanism: 'DIGEST-MD5'; readonly users: ReadonlyMap<string, Secret> } | KerberosLogin;

/** The credentials of a client. */
export type ClientLogin =
  | { readonly mechanism: 'DIGEST-MD5'; readonly username: string; readonly password: Secret }
  | KerberosLogin;

/**
 * The content of a JAAS file. As in ZooKeeper, a section with `Krb5LoginModule` means GSSAPI, and
 * every other one DIGEST-MD5, for example with Kafka's `PlainLoginModule`.
 */
export class JaasFile {
  readonly path: string;
  readonly #sections: ReadonlyMap<string, readonly JaasModule[]>;
  /** The lines with a character that only looks like a blank or punctuation. */
  readonly #pasted = new Set<number>();

  /**
   * Reads a file.
   *
   * @param location the value of `java.security.auth.login.config`: a path, optionally after `=`
   * or `file:`
   * @param properties values for `${name}`, besides Java's properties for the user and its
   * directories, and `variables`
   * @throws JaasError
   */
  constructor(
    location: string,
    properties: ReadonlyMap<string, string | Secret> = new Map(),
    variables: NodeJS.ProcessEnv = process.env,
  ) {
    this.path = JaasFile.pathOf(location);
    try {
      const stats = statSync(this.path);
      if (!stats.isFile() || stats.size > jaasBytesMax) {
        throw new JaasError(`it is not a regular file of at most ${jaasBytesMax} bytes`);
      }
      const text = plainBytes(readBytesSync(this.path, jaasBytesMax)).toString();
      const property = (name: string): string | undefined => {
        const value = properties.get(name) ?? systemProperty(name, variables);
        return typeof value === 'object' ? value.reveal() : value;
      };
      this.#sections = parseJaas(text, property, (line) => this.#pasted.add(line));
    } catch (error) {
      throw this.error(errorText(error));
    }
  }

  /** The path in a value of `java.security.auth.login.config`. */
  static pathOf(location: string): string {
    return location.replace(/^=?(file:(\/\/)?)?/, '');
  }

  /** Messages about pasted characters, which are part of a name or password, as in Java. */
  get warnings(): string[] {
    const [line] = this.#pasted;
    if (line === undefined) return [];
    const others = this.#pasted.size > 1 ? `, and so have ${this.#pasted.size - 1} more` : '';
    return [
      `line ${line} has a blank or punctuation outside ASCII, such as a typographic quote${others}; type it again`,
    ];
  }

  /** The names of all sections. */
  get sections(): string[] {
    return [...this.#sections.keys()];
  }

  /**
   * Reads a section of a server: its `user_<name>` options, or principal and keytab.
   *
   * @throws JaasError when the section is missing or unusable
   */
  serverLogin(section: string): ServerLogin {
    const modules = this.#modules(section);
    const kerberos = kerberosLogin(modules);
    if (kerberos !== null) {
      if (kerberos.principal !== undefined) return kerberos;
      throw this.error(`the section ${section} has no option principal`);
    }
    const users = new Map<string, Secret>();
    for (const [key, value] of modules.flatMap(({ options }) => [...options])) {
      if (key.startsWith('user_')) users.set(key.slice('user_'.length), new Secret(value));
    }
    if (users.size === 0 && !modules.some(({ name }) => name.endsWith('.DigestLoginModule'))) {
      throw this.error(
        `the section ${section} has neither a Krb5LoginModule nor an option user_<name>="<password>"`,
      );
    }
    return { mechanism: 'DIGEST-MD5', users };
  }

  /**
   * Reads a section of a client: `username` and `password`, or where its Kerberos tickets are from.
   *
   * @throws JaasError when the section is missing or unusable
   */
  clientLogin(section: string): ClientLogin {
    const modules = this.#modules(section);
    const kerberos = kerberosLogin(modules);
    if (kerberos !== null) return kerberos;
    for (const { options } of modules) {
      const username = options.get('username');
      const password = options.get('password');
      if (username === undefined || password === undefined) continue;
      return { mechanism: 'DIGEST-MD5', username, password: new Secret(password) };
    }
    throw this.error(
      `the section ${section} has neither a Krb5LoginModule nor the options username and password`,
    );
  }

  #modules(section: string): readonly JaasModule[] {
    const modules = this.#sections.get(section);
    if (modules !== undefined) return modules;
    const others = this.#sections.size === 0 ? '' : `, only ${this.sections.join(', ')}`;
    throw this.error(`it has no section ${section}${others}; add it, or correct its name`);
  }

  /** Creates an error about the content of this file. */
  error(problem: string): JaasError {
    const causes = this.warnings.map((warning) => `. Its ${warning}`).join('');
    return new JaasError(`Cannot use the JAAS file ${this.path}: ${problem}${causes}`);
  }
}

function kerberosLogin(modules: readonly JaasModule[]): KerberosLogin | null {
  const options = modules.find(({ name }) => name.endsWith('.Krb5LoginModule'))?.options;
  if (options === undefined) return null;
  const fileIf = (flag: string, key: string): string | undefined =>
    options.get(flag)?.toLowerCase() === 'true'
      ? options.get(key)?.replace(/^file:/, '')
      : undefined;
  return {
    mechanism: 'GSSAPI',
    principal: options.get('principal'),
    keytab: fileIf('useKeyTab', 'keyTab'),
    ticketCache: fileIf('useTicketCache', 'ticketCache'),
  };
}

function systemProperty(name: string, variables: NodeJS.ProcessEnv): string | undefined {
  switch (name) {
    case '/':
    case 'file.separator':
      return sep;
    case 'user.name':
      return userInfo().username;
    case 'user.home':
      return homedir();
    case 'user.dir':
      return process.cwd();
    case 'java.io.tmpdir':
      return tmpdir();
    default:
      return Object.hasOwn(variables, name) ? variables[name] : undefined;
  }
}

import { type KerberosName, parseKerberosName } from './kerberos-name.ts';
import { SaslError } from './steps.ts';

/** How Kerberos principals become ids of the scheme `sasl`. */
export interface PrincipalMapping {
  /** `security.auth_to_local`. The first rule that matches is used. */
  readonly rules: readonly NameRule[];
  /** The realm whose principals the rule `DEFAULT` accepts. */
  readonly defaultRealm: string;
  /** `kerberos.removeHostFromPrincipal`. */
  readonly removeHost: boolean;
  /** `kerberos.removeRealmFromPrincipal`. */
  readonly removeRealm: boolean;
}

/** Returns the short name of a principal; null when the rule does not match. */
export type NameRule = (name: KerberosName, defaultRealm: string) => string | null;

/**
 * Returns the id of a principal: its short name, then host and realm unless they are removed
 * (`SaslServerCallbackHandler.java`). Without a short name, the id is the whole principal.
 *
 * @throws SaslError when the principal is ambiguous, or a rule leaves nothing of it
 */
export function mapPrincipal(principal: string, mapping: PrincipalMapping): string {
  const name = parseKerberosName(principal);
  if (name === null) {
    throw new SaslError(`the principal ${principal} is neither name@REALM nor name/host@REALM`);
  }
  for (const rule of mapping.rules) {
    const short = rule(name, mapping.defaultRealm);
    if (short === null) continue;
    if (/[/@]/.test(short)) return principal;
    if (short === '') throw new SaslError(`security.auth_to_local leaves no name of ${principal}`);
    const host = mapping.removeHost || name.host === null ? '' : `/${name.host}`;
    return `${short}${host}${mapping.removeRealm ? '' : `@${name.realm}`}`;
  }
  return principal;
}

/**
 * Parses a sequence of `DEFAULT` and `RULE:[parts:format](filter)s/from/to/g`. Filter and
 * substitution are optional (`KerberosName.java`).
 *
 * @throws SyntaxError
 */
export function parseNameRules(text: string): NameRule[] {
  const syntax =
    /\s*(?:DEFAULT|RULE:\[(?<parts>\d+):(?<format>[^\]]*)\](?:\((?<filter>[^)]*)\))?(?:s\/(?<from>[^/]*)\/(?<to>[^/]*)\/(?<flags>g?))?)\s*/y;
  const rules: NameRule[] = [];
  while (syntax.lastIndex < text.length) {
    const rest = text.slice(syntax.lastIndex);
    const fields = syntax.exec(text)?.groups;
    if (fields === undefined) throw new SyntaxError(`"${rest}" does not begin with a rule`);
    rules.push(fields.parts === undefined ? defaultRule : createRule(fields));
  }
  return rules;
}

function defaultRule({ primary, realm }: KerberosName, defaultRealm: string): string | null {
  return realm === defaultRealm ? primary : null;
}

function createRule(fields: Readonly<Record<string, string>>): NameRule {
  const { parts, format = '', filter = '.*', from = '', to = '', flags = '' } = fields;
  for (const [reference, index] of format.matchAll(/\$(\d*)/g)) {
    if (index === '' || Number(index) > Number(parts)) {
      throw new SyntaxError(`${reference} is not a part of a principal in [${parts}:${format}]`);
    }
  }
  const wholeFilter = compile(`^(?:${filter})$`, '');
  const search = compile(from, flags);
  // In a replacement, Java quotes with a backslash and calls the whole match $0.
  const replacement = to.replace(/\\(.)|\$0/g, (_, quoted?: string) =>
    quoted === '$' ? '$$' : (quoted ?? '$&'),
  );
  return ({ primary, host, realm }) => {
    if (Number(parts) !== (host === null ? 1 : 2)) return null;
    const values = [realm, primary, host];
    const formatted = format.replace(/\$(\d+)/g, (_, index: string) => values[Number(index)] ?? '');
    return wholeFilter.test(formatted) ? formatted.replace(search, replacement) : null;
  };
}

/**
 * Compiles a regular expression of Java, where `\Q…\E` quotes text and a backslash quotes any
 * punctuation. The flag `u` makes other escapes that only Java has an error instead of a letter.
 */
function compile(pattern: string, flags: string): RegExp {
  const source = pattern.replace(/\\Q(.*?)\\E|\\([\W_])/gu, (_, text?: string, one?: string) =>
    Array.from(text ?? one ?? '', (literal) => `\\u{${literal.codePointAt(0)?.toString(16)}}`).join(
      '',
    ),
  );
  return new RegExp(source, `${flags}u`);
}

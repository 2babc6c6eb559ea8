import { keyGroups } from './key-table.ts';
import type { ConfigurationKey, Support } from './values/configuration-key.ts';

const lineWidth = 100;

const introduction = `# Configuration

<!-- Generated from the table of keys in packages/server. Do not edit: a test compares. -->

\`meerkat server zoo.cfg\` reads ZooKeeper's configuration file. Every key can be set there, with or without the prefix \`zookeeper.\`.
Only Meerkat has the keys with †. Unknown keys cause a warning, or [prevent the start](security.md#unknown-keys) if they may ask for security.
At its start, the server logs why it ignores a key.

## Invalid values

As in ZooKeeper, an invalid port, directory, \`tickTime\`, limit in ticks or member prevents the start. Other keys are system properties in Java, and cause a
warning: an invalid number means the default, and every value except \`true\` means \`false\`. Numbers may be hexadecimal (\`0x10\`) or octal (\`010\`).

## Encodings

Text files must be UTF-8, except in comments. As in Java, quotes belong to a value, and blanks to a password. The server names a line that it may have misread.

Java reads \`zoo.cfg\` as ISO 8859-1, and needs \`\\u\` escapes for other letters. If it has created \`/srv/donnÃ©es\` for \`dataDir=/srv/données\`, Meerkat uses
that directory until you rename it. Check the escapes after Java has rewritten the file.
`;

/** The keys without a row in the table, and the sentence that introduces each kind. */
const unsupported: readonly { readonly support: Support; readonly title: string }[] = [
  {
    support: 'refused',
    title: 'The server does not start if these keys differ from their defaults:',
  },
  { support: 'notYet', title: 'Not supported yet. These keys cause a warning:' },
];

const supportedKeys = keyGroups.flatMap(({ keys }) => keys).filter(isSupported);

const alikeTitle = 'These keys work like their namesakes in `ssl.*`:';

/** The text of `docs/reference/configuration.md`. */
export function renderConfigurationPage(): string {
  const sections = keyGroups.map(({ title, keys }) => {
    const supported = keys.filter(isSupported);
    const parts = [`## ${title}`, table(supported.filter((key) => !isLikeClientTls(key)))];
    const alike = supported.filter(isLikeClientTls).map(({ name }) => code(name));
    if (alike.length > 0) parts.push(alikeTitle, item(alike.join(', ')));
    for (const { support, title: heading } of unsupported) {
      const list = keysByReason(keys.filter((key) => key.support === support));
      if (list !== '') parts.push(heading, list);
    }
    const ignored = keys.filter(({ support }) => support === 'ignored').map(listedName);
    if (ignored.length > 0) parts.push('Ignored:', item(ignored.join(', ')));
    return parts.filter((part) => part !== '').join('\n\n');
  });
  return `${introduction}\n${sections.join('\n\n')}\n`;
}

function isSupported({ support }: ConfigurationKey): boolean {
  return support === 'supported';
}

/** Whether a TLS key of another port would repeat the row of the client port's key. */
function isLikeClientTls(key: ConfigurationKey): boolean {
  const name = key.name.replace(/^(ssl\.quorum|metricsProvider\.ssl)\./, 'ssl.');
  const other = supportedKeys.find((each) => each.name === name);
  if (other === undefined || other === key) return false;
  return (['type', 'default', 'description'] as const).every((part) => other[part] === key[part]);
}

function table(keys: readonly ConfigurationKey[]): string {
  if (keys.length === 0) return '';
  // Keys with the same cells, such as the passwords of several stores, share a row.
  const names = new Map<string, string[]>();
  for (const key of keys) {
    const meaning = key.description.replace(/[.;] only in Meerkat$/i, '');
    const mark = meaning === key.description ? '' : '†';
    const cells = `${cell(valueText(key))} | ${cell(meaning)}`;
    names.set(cells, [...(names.get(cells) ?? []), `${code(key.name)}${mark}`]);
  }
  const rows = [...names].map(([cells, list]) => `| ${list.join(', ')} | ${cells} |`);
  return ['| Key | Default (type) | Meaning |', '|---|---|---|', ...rows].join('\n');
}

/** The default and the type of a key. A default of `true` or `false` shows the type. */
function valueText({ type, default: defaultText }: ConfigurationKey): string {
  if (defaultText === null) return `(${type})`;
  return type === 'true/false' ? code(defaultText) : `${code(defaultText)} (${type})`;
}

function listedName({ name }: ConfigurationKey): string {
  const hasRows = supportedKeys.some((key) => key.name.startsWith(name.replace(/\*$/, '')));
  return name.endsWith('*') && hasRows ? `the rest of ${code(name)}` : code(name);
}

/** One list item for each reason, with all its keys. */
function keysByReason(keys: readonly ConfigurationKey[]): string {
  const names = new Map<string, string[]>();
  for (const key of keys) {
    names.set(key.description, [...(names.get(key.description) ?? []), listedName(key)]);
  }
  return [...names]
    .map(([description, list]) => item(`${description}: ${list.join(', ')}`))
    .join('\n');
}

/** A list item, broken into lines between words. */
function item(text: string): string {
  const lines: string[] = [];
  let line = '-';
  for (const word of text.split(' ')) {
    if (line.length + 1 + word.length > lineWidth) {
      lines.push(line);
      line = ' ';
    }
    line += ` ${word}`;
  }
  return [...lines, line].join('\n');
}

function code(text: string): string {
  return text === '' ? '(empty)' : `\`${text}\``;
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|');
}

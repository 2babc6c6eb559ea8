import { keyGroups } from './key-table.ts';
import type { ConfigurationKey, Support } from './values/configuration-key.ts';

const lineWidth = 100;

const introduction = `# Configuration

<!-- Generated from the table of keys in packages/server. Do not edit: a test compares. -->

\`meerkat server zoo.cfg\` reads ZooKeeper's configuration file, which has the syntax of Java
properties. This page lists all keys of ZooKeeper's servers. All of them can be set in the file,
with or without the prefix \`zookeeper.\`, including those that Java accepts only on its command
line. Unknown keys cause a warning, or [prevent the start](security.md#unknown-keys) if they may
ask for security.

\`meerkat server <port> <dataDir> [tickTime] [maxClientCnxns]\` starts a server without a file.

## Encodings

\`zoo.cfg\` and the other text files are read as UTF-8. They may have a byte order mark, any line ends, and
comments in another encoding. A file in UTF-16, or a value that is not UTF-8, is refused with its line. For a path,
the message has the line with \`\\u\` escapes that keeps the directory in use. [Limits](limits.md#files) has the sizes.

A password file may end with empty lines. As in Java, blanks belong to the password, and quotes to a value. The server
does not create a \`dataDir\` whose name seems misread: with quotes, a comment, an invisible character or a single
backslash. The same holds for \`dataLogDir\` once the server has data.

Java reads \`zoo.cfg\` as ISO 8859-1, and needs \`\\u\` escapes for other letters.
For \`dataDir=/srv/données\` in UTF-8, Java creates \`/srv/donnÃ©es\`. Such a file or directory stays in use, with a
warning, until you rename it. If a data directory has data under both names, the server does not start.
When Java rewrites \`zoo.cfg\`, it replaces escapes with letters in its default charset. If that is not UTF-8, write them again.

## Invalid values

Values have the same meaning as in ZooKeeper, which has two kinds of keys:

- **Keys of the configuration file** (ports, directories, \`tickTime\`, limits in ticks, members). An
  invalid or empty value prevents the start. The error names the file, the line, the key, the value
  and the remedy; the exit code is 2.
- **Other keys**, which Java turns into system properties. If a number is missing, invalid or has a
  unit, the default applies. Numbers may be hexadecimal (\`0x10\`) or octal (\`010\`). For
  \`true/false\`, every value except \`true\` means \`false\`, even if the default is \`true\`. The
  server logs a warning if a value has such an unexpected meaning.
`;

/** The keys without a row in the table, and the sentence that introduces each kind. */
const unsupported: readonly { readonly support: Support; readonly title: string }[] = [
  {
    support: 'refused',
    title: 'Not supported. The server does not start if these keys differ from their defaults:',
  },
  { support: 'notYet', title: 'Not supported yet. These keys cause a warning:' },
  { support: 'ignored', title: 'Ignored:' },
];

const supportedKeys = keyGroups.flatMap(({ keys }) => keys).filter(isSupported);

const alikeTitle = 'These keys have the type, default and meaning of their namesakes in `ssl.*`:';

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
  const rows = keys.map(({ name, type, default: defaultText, description }) => {
    const cells = [
      code(name),
      cell(type),
      defaultText === null ? '' : code(defaultText),
      cell(description),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return ['| Key | Type | Default | Meaning |', '|---|---|---|---|', ...rows].join('\n');
}

/** One list item for each reason, with all its keys. */
function keysByReason(keys: readonly ConfigurationKey[]): string {
  const names = new Map<string, string[]>();
  for (const { name, description } of keys) {
    const hasRows = supportedKeys.some((key) => key.name.startsWith(name.replace(/\*$/, '')));
    const text = name.endsWith('*') && hasRows ? `the rest of ${code(name)}` : code(name);
    const known = names.get(description);
    if (known === undefined) names.set(description, [text]);
    else known.push(text);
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

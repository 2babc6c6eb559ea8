import { commandTable } from '../../../packages/server/src/admin/commands/command-table.ts';
import { wordsByName } from '../../../packages/server/src/four-letter-words/four-letter-words.ts';
import { code, page, paragraph, table } from './markdown.ts';

const ofWords = `Send a word as text to the client port, as in \`echo srvr | nc zk1 2181\`. The
server answers \`srvr\`, and the words that \`4lw.commands.whitelist\` names.`;

const ofCommands = `The admin server has the words, and further commands of ZooKeeper, with answers
in JSON. The path of a command is \`/commands/\` and its name or an alias. The
[HTTP API](http-api.md#zookeepers-commands) says which commands need a sign-in.`;

/** The page of the four-letter words, and of the commands of ZooKeeper's admin server. */
export function renderWordsPage(): string {
  const words = Object.keys(wordsByName).map((word) => [code(word), summaryOf(word)]);
  const commands = commandTable.map(({ name, aliases = [], method = 'GET', summary }) => [
    code(name),
    code(...aliases),
    method,
    summary,
  ]);
  return page('Four-letter words', 'command-table.ts in packages/server', [
    paragraph(ofWords),
    table(['Word', 'Effect'], words),
    '## Commands over HTTP',
    paragraph(ofCommands),
    table(['Command', 'Aliases', 'Method', 'Effect'], commands),
  ]);
}

function summaryOf(word: string): string {
  const command = commandTable.find(({ name, aliases = [] }) => [name, ...aliases].includes(word));
  if (command !== undefined) return command.summary;
  throw new Error(`Cannot describe ${word}: no row of commandTable has that name; add one`);
}

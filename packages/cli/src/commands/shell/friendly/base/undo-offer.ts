import { changeMessageLengthMax, formatChangeId } from '@meerkat/protocol';
import { CliError, type CommandContext, type ParsedCommandLine } from '@meerkat/shell';
import type { Written } from '@meerkat/subtree';
import { commandLine } from '../../../../base/command-line.ts';

/** The option of the commands that change a subtree. */
export const messageOption = {
  name: 'm',
  takesValue: true,
  description: 'A message for the history',
} as const;

/** Returns the value of `messageOption`. @throws CliError if it is too long */
export function messageOf({ options }: Pick<ParsedCommandLine, 'options'>): string {
  const message = options.get('m') ?? '';
  if (message.length <= changeMessageLengthMax) return message;
  throw new CliError(`The message has over ${changeMessageLengthMax} characters. Shorten it.`);
}

/** Returns the sentence with the command that takes a change back; '' if nothing is written. */
export async function undoOffer({ client }: CommandContext, written: Written): Promise<string> {
  const id = await written.changeId(client);
  if (id?.isWhole) return `To undo this: ${commandLine(['undo', formatChangeId(id)])}`;
  if (!written.isUnanswered) return '';
  const history = commandLine(['history', '-r', client.chroot]);
  return `A further part may be written too. To undo this, take the change from: ${history}`;
}

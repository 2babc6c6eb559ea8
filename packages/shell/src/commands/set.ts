import type { Stat } from '@meerkat/client/browser';
import { CliError } from '../base/cli-error.ts';
import { type CommandContext, intOption, type ShellCommand } from '../base/command.ts';
import type { ParsedCommandLine } from '../base/command-line.ts';
import { decodeBase64 } from '../base/encodings.ts';
import { formatStat } from '../base/java-text.ts';
import { checkPath } from '../base/znode-path.ts';

export const setCommand: ShellCommand = {
  name: 'set',
  syntax: 'path data [-s] [-v version] [-b]',
  options: {
    options: [
      { name: 's', description: 'Print znode stats additionally' },
      { name: 'v', takesValue: true, description: 'Set with an expected version' },
      { name: 'b', description: 'Supply data in base64 format' },
    ],
  },
  explainsOptions: true,
  argsMin: 2,
  async run(parsed, context) {
    const stat = await setZnode(parsed, context);
    if (parsed.options.has('s')) context.write(formatStat(stat));
  },
};

/** Sets the data, and returns the new stat. */
export async function setZnode(
  parsed: ParsedCommandLine,
  { client }: CommandContext,
): Promise<Stat> {
  const [, path = '', text = ''] = parsed.args;
  const data = parsed.options.has('b') ? decodeBase64(text) : text;
  if (data === undefined) throw new CliError('Cannot run set: the data is not valid base64');
  const version = intOption(parsed, 'v', -1);
  checkPath(path);
  return client.setData(path, data, { version });
}

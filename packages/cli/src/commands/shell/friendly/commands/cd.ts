import { NoNodeError } from '@meerkat/client';
import { checkPath, noOptions } from '@meerkat/shell';
import type { FriendlyCommand } from '../base/friendly-command.ts';

export const cdCommand: FriendlyCommand = {
  name: 'cd',
  summary: 'let relative paths begin at a znode',
  syntax: '[path]',
  options: noOptions,
  argsMin: 0,
  async run({ args: [, word = '/'] }, { client, workingPath }) {
    const path = word.replace(/(?<=.)\/$/, '');
    checkPath(path);
    if ((await client.exists(path)) === null) throw new NoNodeError({ path });
    workingPath.current = path;
  },
};

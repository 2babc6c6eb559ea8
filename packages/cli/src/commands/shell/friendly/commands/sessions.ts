import { counted } from '@meerkat/api/text';
import { asUnread } from '@meerkat/client/walk';
import { CliError, hex, UsageError } from '@meerkat/shell';
import { type Column, tableLines } from '../../../../base/terminal/table.ts';
import type { FriendlyCommand, FriendlyContext } from '../base/friendly-command.ts';
import { walkEphemerals } from '../base/walk-subtree.ts';

/** Prints the tables of `meerkat sessions`. Without an admin server, it searches the tree. */
export const sessionsCommand: FriendlyCommand = {
  name: 'sessions',
  summary: 'show the sessions of clients, and why they ended',
  syntax: '[-e | id]',
  options: { options: [{ name: 'e', description: 'Ended sessions, newest first' }] },
  argsMin: 0,
  operands: ['text'],
  async run({ args: [, id], options }, context) {
    if (id !== undefined && !/^0x[\da-f]{1,16}$/.test(id)) {
      throw new UsageError(`"${id}" is not a session id like 0x1000a2f`);
    }
    // Waits for the connection, or fails with its error.
    await context.client.exists('/').catch(asUnread);
    const admin = await context.cluster.adminServerOf(context.client);
    if (typeof admin !== 'string') {
      const report = await (id === undefined
        ? admin.sessions(options.has('e'))
        : admin.session(id));
      return context.show(report.lines(context.display));
    }
    const advice = `${admin}\nFor all sessions, start the shell with --url <url> of a Meerkat member.`;
    if (id !== undefined || options.has('e')) throw new CliError(advice);
    const owners = await ownersOfEphemerals(context);
    context.out(`Ephemeral znodes belong to ${counted(owners.length, 'session')}.`);
    context.show(tableLines(columns, owners, context.display));
    context.err(advice);
  },
};

interface Owner {
  readonly id: bigint;
  readonly firstPath: string;
  ephemerals: number;
}

async function ownersOfEphemerals(context: FriendlyContext): Promise<Owner[]> {
  const owners = new Map<bigint, Owner>();
  for await (const { path, stat } of walkEphemerals(context, '/')) {
    const id = stat.ephemeralOwner;
    const owner = owners.get(id) ?? { id, firstPath: path, ephemerals: 0 };
    owner.ephemerals++;
    owners.set(id, owner);
  }
  return [...owners.values()].sort((a, b) => b.ephemerals - a.ephemerals);
}

const columns: readonly Column<Owner>[] = [
  { title: 'SESSION', cell: ({ id }) => hex(id) },
  { title: 'EPHEMERALS', isNumber: true, cell: ({ ephemerals }) => String(ephemerals) },
  { title: 'FIRST', cell: ({ firstPath }) => firstPath },
];

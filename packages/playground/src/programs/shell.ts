import { Shell, type ShellPorts, zkCliDialect } from '@meerkat/shell';
import type { ProgramContext } from './program.ts';

/**
 * The shell of `meerkat shell`, with the output of zkCli. While it waits for a line, it reports the
 * code `prompt` with the value `text`.
 */
export async function shell(context: ProgramContext): Promise<void> {
  let server = 'ensemble';
  let isIdle = true;
  const reportPrompt = () =>
    context.report(isIdle ? { code: 'prompt', values: { text: zkCli.prompt } } : null);
  const ports: ShellPorts = {
    platform,
    open(target) {
      const zk = zkCli.client === undefined ? context.zk : context.reopen(memberIn(target));
      zk.onState((state) => {
        if (state.status === 'connected') server = state.server;
        reportPrompt();
      });
      return zk;
    },
    write: (text) => context.print(text.replace(/\n$/, '')),
    // zkCli also writes successes to stderr, like `Created /a`.
    writeError: (text) =>
      context.print(text.replace(/\n$/, ''), zkCli.exitCode === 0 ? 'output' : 'error'),
  };
  const zkCli: Shell = new Shell('', ports, {
    ...zkCliDialect,
    // The current member says more than the list of all members.
    prompt: (_host, client, commandCount) => zkCliDialect.prompt(server, client, commandCount),
  });
  await zkCli.connect();
  for (;;) {
    isIdle = true;
    reportPrompt();
    const line = await context.readLine();
    context.print(`${zkCli.prompt}${line}`, 'input');
    isIdle = false;
    reportPrompt();
    zkCli.exitCode = 0;
    await zkCli.executeLine(line);
  }
}

/** The member that `connect zk2:2181` names; undefined for a plain `connect`. */
function memberIn(target: string): number | undefined {
  if (target === '') return undefined;
  const id = /^zk([1-9])(:2181)?$/.exec(target)?.[1];
  if (id === undefined)
    throw new Error(`Cannot connect: the server is ${target}, expected a member like zk1:2181`);
  return Number(id);
}

const platform: ShellPorts['platform'] = {
  version: () => 'playground',
  readFile() {
    throw new Error(': the playground has no files');
  },
};

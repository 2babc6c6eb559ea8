import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PseudoTerminal, pathWithMeerkat } from '../../support/admin/pseudo-terminal.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';

const HOME = temporaryDirectory('completion');
writeFileSync(join(HOME, 'zoo.cfg'), '');

/** The typed arguments, and the text that Tab adds. */
const cases = [
  ['ens', 'emble'],
  ['--v', 'ersion'],
  ['server --log-f', 'ormat'],
  ['server --log-format pr', 'etty'],
  ['server zo', 'o.cfg'],
  ['shell -wait', 'forconnection'],
  ['shell -client-configuration zo', 'o.cfg'],
  ['shell -server a tr', 'ee'],
  ['completion z', 'sh'],
  ['snapshot com', 'pare'],
  ['snapshot zo', 'o.cfg'],
  ['snapshot compare --int', 'eractive'],
  ['certificates replace-a', 'uthorities'],
  ['user add --dry-r', 'un'],
  ['history bl', 'ame'],
  ['init --add-u', ''],
  ['step-d', ''],
  ['ensemble --members zo', ''],
] as const;

const shells = [
  ['bash', '--norc', 'true'],
  ['zsh', '-f', 'autoload compinit; compinit -uD'],
] as const;

for (const [shell, flag, setUp] of shells) {
  peerTest(
    `Tab completes commands, options and values in ${shell}`,
    [shell, 'util-linux'],
    async (t) => {
      const terminal = new PseudoTerminal(t, `${shell} ${flag}`, { HOME, PS1: 'ready> ' });
      await terminal.expect(/ready> /);
      const load = `cd; ${setUp}; eval "$(meerkat completion ${shell})"; meerkat() { echo "<$*>"; }`;
      await terminal.type(`${load}; meerkat loaded\r`, /<loaded>.*ready> /s);
      for (const [typed, added] of cases) {
        await terminal.type(`meerkat ${typed}\t\r`, new RegExp(`<${typed}${added}>.*ready> `, 's'));
      }
    },
  );
}

peerTest('Tab completes commands, options and values in fish', ['fish'], async () => {
  const lines = cases.map(([typed]) => `echo (complete -C 'meerkat ${typed}' | cut -f 1)[1]`);
  const script = ['meerkat completion fish | source', ...lines].join('\n');
  const options = { cwd: HOME, env: { HOME, PATH: pathWithMeerkat } };
  const { stdout } = await runProgramOk('fish', ['--no-config', '-c', script], options);
  const expected = cases.map(([typed, added]) => added && `${typed.split(' ').at(-1)}${added}`);
  assert.equal(stdout, `${expected.join('\n')}\n`);
});

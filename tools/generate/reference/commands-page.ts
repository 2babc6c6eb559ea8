import { buildProgram } from '../../../packages/cli/src/program.ts';
import { helpRecord } from '../../../tests/process/promises/surface/help-record.ts';
import { code, codeBlock, page, paragraph, readSource, table } from './markdown.ts';

const introduction = `This page has the text of \`meerkat <command> --help\` for each command.
[Commands](commands.md) has the rules that they share.`;

/** The page with the help of all commands, after an index with the groups of `meerkat --help`. */
export function renderCommandsPage(): string {
  const groups = Map.groupBy(buildProgram().commands, (command) => command.helpGroup());
  const index = [...groups].flatMap(([group, commands]) =>
    commands.map((command, at) => [
      at === 0 ? group.replace(/:$/, '') : '',
      `[${code(command.name())}](#meerkat-${command.name()})`,
      command.summary() || command.description(),
    ]),
  );
  const [, ...sections] = readSource(helpRecord).split(/^# (?=meerkat )/m);
  return page('All commands', 'the help texts in packages/cli', [
    paragraph(introduction),
    table(['Task', 'Command', 'Purpose'], index),
    ...sections.flatMap((section) => {
      const [name = ''] = section.split('\n', 1);
      const level = '#'.repeat(name.split(' ').length);
      return [`${level} ${name}`, codeBlock(section.slice(name.length))];
    }),
  ]);
}

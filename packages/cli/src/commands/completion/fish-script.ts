import {
  type Candidates,
  type CommandOutline,
  type OptionOutline,
  quotedSubcommands,
  withSubcommands,
} from '../../base/command-outline.ts';

/** The completion script for fish. */
export function fishScript({ name, options, commands }: CommandOutline): string {
  const rulesAfter = (command: string, rules: readonly string[]): string =>
    rules.map((rule) => `complete -c ${name} -n '__${name}_runs "${command}"' ${rule}\n`).join('');
  const nameRule = (command: CommandOutline) =>
    `-a ${command.name} -d ${quote(command.description)}`;
  const sections = withSubcommands(commands).map((command) =>
    rulesAfter(command.name, [
      ...command.commands.map(nameRule),
      ...command.options.map(ruleOf),
      sourceOf(command.argument),
    ]),
  );
  return `function __${name}_runs
  set -l words (commandline -opc)
  contains -- "$words[2] $words[3]" ${quotedSubcommands(commands).join(' ')}
  and set words[2] "$words[2] $words[3]"
  test "$words[2]" = "$argv[1]"
end
${rulesAfter('', ['-f', ...commands.map(nameRule), ...options.map(ruleOf)])}${sections.join('')}`;
}

function ruleOf({ flags, description, value }: OptionOutline): string {
  const names = flags.map((flag) => {
    if (flag.startsWith('--')) return `-l ${flag.slice(2)}`;
    return `${flag.length === 2 ? '-s' : '-o'} ${flag.slice(1)}`;
  });
  return `${names.join(' ')} -d ${quote(description)}${value === null ? '' : ` -r ${sourceOf(value)}`}`;
}

function sourceOf(candidates: Candidates): string {
  return candidates === 'files' ? '-F' : `-f -a ${quote(candidates.join(' '))}`;
}

function quote(text: string): string {
  return `'${text.replace(/['\\]/g, '\\$&')}'`;
}

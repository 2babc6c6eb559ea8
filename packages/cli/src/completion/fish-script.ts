import type { Candidates, CommandOutline, OptionOutline } from './command-outline.ts';

/** The completion script for fish. */
export function fishScript({ name, options, commands }: CommandOutline): string {
  const rulesAfter = (command: string, rules: readonly string[]): string =>
    rules.map((rule) => `complete -c ${name} -n '__${name}_runs "${command}"' ${rule}\n`).join('');
  const names = commands.map((command) => `-a ${command.name} -d ${quote(command.description)}`);
  const sections = commands.map((command) =>
    rulesAfter(command.name, [...command.options.map(ruleOf), sourceOf(command.argument)]),
  );
  return `function __${name}_runs
  set -l words (commandline -opc)
  test "$words[2]" = "$argv[1]"
end
${rulesAfter('', ['-f', ...names, ...options.map(ruleOf)])}${sections.join('')}`;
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

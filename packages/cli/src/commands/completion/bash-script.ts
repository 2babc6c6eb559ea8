import {
  type Candidates,
  type CommandOutline,
  quotedSubcommands,
  withSubcommands,
} from '../../base/command-outline.ts';

/** The completion script for bash 3.2 and later. It does not need the package bash-completion. */
export function bashScript(program: CommandOutline): string {
  const { name, commands } = program;
  const firstWord = { ...program, name: '', argument: commands.map((command) => command.name) };
  return `_${name}() {
  local word=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]} command= source=(-W '')
  if ((COMP_CWORD > 1)); then command=\${COMP_WORDS[1]}; fi
  local pair
  for pair in ${quotedSubcommands(commands).join(' ')}; do
    if ((COMP_CWORD > 2)) && [[ "$command \${COMP_WORDS[2]}" == "$pair" ]]; then command=$pair; fi
  done
  case "$command,$previous,$word" in
    ${[firstWord, ...withSubcommands(commands)].flatMap(casesOf).join('\n    ')}
  esac
  local match
  COMPREPLY=()
  while IFS= read -r match; do COMPREPLY+=("$match"); done < <(compgen "\${source[@]}" -- "$word")
  if [[ \${source[0]} == -f ]]; then compopt -o filenames 2>/dev/null; fi
}
complete -F _${name} ${name}
`;
}

function casesOf({ name, options, argument, commands }: CommandOutline): string[] {
  const values = options.flatMap(({ flags, value }) =>
    value === null ? [] : caseOf(flags.map((flag) => `'${name}',${flag},*`).join(' | '), value),
  );
  const flags = options.flatMap((option) => option.flags);
  const names = commands.map((command) => command.name);
  const first = `'${name}','${name}',*) source=(${argument === 'files' ? '-f ' : ''}-W '${names.join(' ')}') ;;`;
  return [
    ...values,
    caseOf(`'${name}',*,-*`, flags),
    ...(names.length > 0 ? [first] : []),
    caseOf(`'${name}',*`, argument),
  ];
}

function caseOf(pattern: string, candidates: Candidates): string {
  return `${pattern}) source=(${candidates === 'files' ? '-f' : `-W '${candidates.join(' ')}'`}) ;;`;
}

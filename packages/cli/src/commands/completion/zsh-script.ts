import {
  type Candidates,
  type CommandOutline,
  type OptionOutline,
  withSubcommands,
} from '../../base/command-outline.ts';

/** The completion script for zsh. It can be sourced, or be a file in a directory of `fpath`. */
export function zshScript({ name, options, commands }: CommandOutline): string {
  const names = commands.map((command) => quote(`${command.name}:${command.description}`));
  return `#compdef ${name}
_${name}() {
  local context state state_descr line
  local -A opt_args
  local -a names=(
    ${names.join('\n    ')}
  )
  _arguments ${options.flatMap(specsOf).join(' ')} '1: :->name' '*:: :->rest' && return
  case "$state,$words[1,CURRENT-1] " in
    name,*) _describe command names ;;
    ${withSubcommands(commands).map(caseOf).join('\n    ')}
  esac
}
if [[ $funcstack[1] == _${name} ]]; then _${name} "$@"; else compdef _${name} ${name}; fi
`;
}

function caseOf({ name, options, argument, commands }: CommandOutline): string {
  const specs = [...options.flatMap(specsOf), quote(`*:argument:${actionOf(argument)}`)];
  const names = commands.map((command) => command.name).join(' ');
  const first = names && `((CURRENT == 2)) && compadd ${names}; `;
  return `'rest,${name} '*) ${first}${['_arguments :', ...specs].join(' \\\n      ')} ;;`;
}

function specsOf({ flags, description, value }: OptionOutline): string[] {
  const explanation = description.replace(/[[\]:\\]/g, '\\$&');
  const argument = value === null ? '' : `:value:${actionOf(value)}`;
  return flags.map((flag) => quote(`${flag}[${explanation}]${argument}`));
}

function actionOf(candidates: Candidates): string {
  return candidates === 'files' ? '_files' : `(${candidates.join(' ')})`;
}

function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

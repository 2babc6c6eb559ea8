import type { Command } from 'commander';

/**
 * Adds verbs to a command that also has an action of its own, as `diff` to `history`. An option
 * before the verb would belong to that action and have no effect, so it is refused.
 */
export function withVerbs(parent: Command, ...verbs: Command[]): Command {
  for (const verb of verbs) parent.addCommand(verb);
  return parent.enablePositionalOptions().hook('preSubcommand', (_, verb) => {
    const typed = parent.options.find(
      (option) => parent.getOptionValueSource(option.attributeName()) === 'cli',
    );
    if (typed !== undefined)
      verb.error(`error: put ${typed.long} after ${parent.name()} ${verb.name()}`);
  });
}

import { Argument, Command } from 'commander';
import { type CommandOutline, outlineOf } from '../../base/command-outline.ts';
import { bashScript } from './bash-script.ts';
import { fishScript } from './fish-script.ts';
import { zshScript } from './zsh-script.ts';

const scripts = { bash: bashScript, zsh: zshScript, fish: fishScript };

const help = `
Add the line for your shell to its start file:
  eval "$(meerkat completion bash)"      ~/.bashrc
  eval "$(meerkat completion zsh)"       ~/.zshrc, after compinit
  meerkat completion fish | source       ~/.config/fish/config.fish

Examples:
  meerkat completion bash > meerkat.bash
`;

/** `meerkat completion`: prints a script that is generated from the commands of `program`. */
export function completionCommand(
  program: Command,
  ofShell: () => Promise<Partial<CommandOutline>>,
): Command {
  return new Command('completion')
    .description('Print the completion script for bash, zsh or fish')
    .addArgument(new Argument('<shell>').choices(Object.keys(scripts)))
    .addHelpText('after', help)
    .action(async (shell: keyof typeof scripts) => {
      const shellOutline = await ofShell();
      const outline = outlineOf(program);
      const commands = outline.commands.map((command) =>
        command.name === 'shell' ? { ...command, ...shellOutline } : command,
      );
      process.stdout.write(scripts[shell]({ ...outline, commands }));
    });
}

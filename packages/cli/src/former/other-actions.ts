/** The earlier options that make a command do the work of another one. */
import { type Command, Option } from 'commander';
import type { AdminOptions, StepDownOptions } from '../admin/options.ts';
import { type ChangeOptions, runChange } from '../base/change.ts';
import { runOperation } from '../base/run-operation.ts';
import { memberOptions } from '../commands/restore/restore-command.ts';
import { subtreeOptions } from '../commands/undo/subtree-command.ts';
import { printReport, withExitStatus } from '../lookup/admin-options.ts';
import type { RestoreSubtreeOptions } from '../past/subtree/subtree-options.ts';

/** Adds them. The table of aliases hides them. */
export function addOtherActions(commandOf: (words: string) => Command): void {
  const acceptLoss = commandOf('accept-loss').option('--discard');
  divert(acceptLoss, ['discard'], async (file: string | undefined, options: ChangeOptions) => {
    const { runAcceptLoss } = await import('../past/run-accept-loss.ts');
    await runChange(options, (change) => runAcceptLoss(file, true, change));
  });
  const now = commandOf('backup now').option('--source <member>');
  now.hook('preAction', () => {
    now.processedArgs[0] ??= now.getOptionValue('source');
  });
  const sessions = commandOf('sessions').addOption(new Option('--close').conflicts('by'));
  divert(sessions, ['close'], (id: string | undefined, options: AdminOptions) => {
    if (id === undefined) return sessions.error('error: --close needs a session id');
    return printReport(
      options,
      (client, { sessionReport }) => sessionReport(client, id, { close: true }),
      'change',
    );
  });
  addStopQuestion(commandOf('status'));
  addSubtree(commandOf('restore'));
  withExitStatus(commandOf('step-down'))
    .addHelpText(
      'after',
      'Exit status: 0 the wanted member leads, 1 another one, 3 no answer or refused.',
    )
    .action(async (options: StepDownOptions) => {
      const { printView } = await import('../admin/print-report.ts');
      const { stepDownReport } = await import('../commands/member/member-reports.ts');
      await printView(options, () => stepDownReport(options));
    });
}

/** Replaces the action of a command if one of these options is typed. */
function divert(command: Command, names: string[], action: Parameters<Command['action']>[0]): void {
  command.hook('preAction', () => {
    if (names.some((name) => command.getOptionValueSource(name) === 'cli')) command.action(action);
  });
}

function addStopQuestion(status: Command): void {
  status
    .option('--can-stop [member]')
    .option('--no-permit')
    .addOption(new Option('--force').conflicts('permit'));
  type Options = AdminOptions & { canStop?: string | true; permit: boolean; force?: true };
  divert(status, ['canStop', 'permit', 'force'], async (options: Options) => {
    const { canStop, permit, force } = options;
    if (canStop === undefined) status.error('error: --force and --no-permit need --can-stop');
    const { printView } = await import('../admin/print-report.ts');
    const { stopReport } = await import('../commands/member/member-reports.ts');
    const member = canStop === true ? undefined : canStop;
    await printView(options, () => stopReport(options, { member, permit, force }));
  });
}

/** With `--server`, or with `--path` and a named ensemble, `restore` is `undo subtree`. */
function addSubtree(restore: Command): void {
  const ofMember = memberOptions().map((option) => option.attributeName());
  const options = [new Option('--server <host:port,...>').conflicts(ofMember), ...subtreeOptions()];
  for (const option of options) restore.addOption(option);
  restore.hook('preAction', async () => {
    const given = restore.opts<RestoreSubtreeOptions>();
    const typed = options.find(
      (each) => restore.getOptionValueSource(each.attributeName()) === 'cli',
    );
    const mayBeSubtree = restore.args.length === 0 && !ofMember.some((name) => name in given);
    const isNamed = async () => new (await import('../lookup/target.ts')).Target(given).server;
    const isSubtree =
      mayBeSubtree &&
      ('server' in given || ('path' in given && (await isNamed().catch(() => true))));
    if (!isSubtree && typed === undefined) return;
    restore.action(() =>
      runOperation(given, async () => {
        if (isSubtree) return (await import('../past/subtree/run-subtree.ts')).undoSubtree(given);
        // An option that is ignored could make an operator replace the whole tree instead of a
        // part.
        throw new Error(
          `Cannot restore: ${typed?.long} is for a running ensemble. Use meerkat undo subtree <path>, without a zoo.cfg.`,
        );
      }),
    );
  });
}

import { runChange } from '../../base/change.ts';
import { requireOwnDirectory } from '../../machine/file-owner.ts';
import { findService } from '../../machine/service.ts';
import { readMemberDirectory } from './member-directory.ts';
import { Planner, type SetUpOptions } from './planner.ts';

/** Runs `meerkat set-up`: computes its plan, prints it, and applies it. */
export function runSetUp(path: string, options: SetUpOptions): Promise<void> {
  return runChange(options, async (change) => {
    const { print } = change;
    if (process.platform !== 'linux' || process.geteuid?.() !== 0) {
      throw new Error('Cannot set this machine up: that needs root on Linux. Run it with sudo');
    }
    const service = findService();
    if (service === null) {
      throw new Error(
        'Cannot set this machine up: that needs systemd, and systemctl show meerkat fails. Without it, let your supervisor run: meerkat server <directory>/zoo.cfg',
      );
    }
    requireOwnDirectory(path);
    const directory = readMemberDirectory(path, service.options);
    const plan = await new Planner(directory, service, options).plan();
    const { steps, forecast, report } = plan;
    print(`Plan for member ${directory.id}:`);
    for (const [index, { text }] of steps.entries()) {
      const [first, ...details] = text.split('\n');
      print(`${`${index + 1}`.padStart(3)}. ${first}`);
      for (const line of details) print(`     ${line}`);
    }
    for (const step of steps) {
      if (!step.changesNothing) change.mark();
      await (change.isDryRun ? step.rehearse?.() : step.run());
    }
    for (const line of options.dryRun ? [forecast] : report()) print(line);
    return { id: directory.id, plan: steps.map(({ text }) => text), ...plan.result() };
  });
}

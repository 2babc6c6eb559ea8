import { dayOf } from '../../folder/advice.ts';
import { expiryAfter } from '../../folder/authorities.ts';
import {
  authoritiesOf,
  beginRotationStep,
  checkRotationStep,
  confirmRotationStep,
  RotationStep,
  renewCertificates,
} from '../../folder/change-ensemble.ts';
import type { IssuingOptions } from '../../folder/folder-options.ts';
import { publish, refresh, runOnFolder } from '../../folder/open-folder.ts';
import { refuseTrial } from '../../folder/trial.ts';
import { waitForMembers } from '../../folder/wait-for-members.ts';

/** The options of `meerkat certificates replace-authorities`. */
export interface RotationOptions extends IssuingOptions {
  /** In seconds. */
  readonly wait: number;
}

/** Runs `meerkat certificates renew`. */
export function runRenewal(options: IssuingOptions): Promise<void> {
  return runOnFolder(options, async (folder, change) => {
    const { print } = change;
    refuseTrial(folder, 'renew the certificates', 'Restart it to get new ones');
    await refresh(folder, change, false);
    const manifest = await folder.readManifest();
    const expires = expiryAfter(options.days, await authoritiesOf(folder, manifest));
    const text = `renew all certificates in ${folder.path}, until ${dayOf(expires)}`;
    if (await change.step(text, () => renewCertificates(folder, manifest, options.days))) {
      print(`Renewed all certificates in ${folder.path}. They expire on ${dayOf(expires)}.`);
      print(copyAdvice);
      print(
        'Give each user its client.pem and client.p12. The old ones are valid until they expire.',
      );
    }
    return { expires };
  });
}

/**
 * Runs one step of `meerkat certificates replace-authorities`. Only the operator knows when all
 * clients are ready for the next one.
 */
export function runRotation(options: RotationOptions): Promise<void> {
  return runOnFolder(options, async (folder, change) => {
    const { print } = change;
    refuseTrial(folder, 'replace the authorities', 'Try this on an ensemble of meerkat set-up');
    await refresh(folder, change, false);
    const next = await checkRotationStep(folder, options.days);
    change.mark();
    if (change.isDryRun) {
      print(`Would take step ${next} of 3: ${stepTitles[next - 1]}.`);
      return { step: next, isFinished: false };
    }
    const step = await beginRotationStep(folder, options.days);
    await publish(folder, change);
    print(`Step ${step} of 3: ${stepTitles[step - 1]}.`);
    print(copyAdvice);
    await waitForMembers(folder, options.wait * 1000, (line) => print(`  ${line}`));
    await confirmRotationStep(folder, step);
    await publish(folder, change);
    const files = step === RotationStep.useNew ? 'ca.pem, client.pem and client.p12' : 'ca.pem';
    const isFinished = step === RotationStep.forgetOld;
    print(`Step ${step} is done on all members. Give each user its ${files}.`);
    print(
      isFinished
        ? `The authorities are replaced. Move ${folder.authority()} off this machine.`
        : 'When all clients use these files, run the same command again: it locks out the others.',
    );
    return { step, isFinished };
  });
}

const copyAdvice =
  "Copy each member's directory to its machine, and run meerkat set-up. New .pem files need no restart.";

const stepTitles = [
  'trust the old and the new authorities',
  'use certificates of the new authorities',
  'forget the old authorities',
];

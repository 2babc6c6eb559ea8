import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { Load } from '../../support/load-client.ts';
import {
  buildRelease,
  isInHistory,
  newestRelease,
  releaseRevision,
} from '../../support/releases.ts';
import { replaceAll } from '../../support/replace-all.ts';
import { meerkatCommand } from '../../support/running-program.ts';
import { takesSession } from '../../support/security/computed-password.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { assertSameTrees } from '../../support/trees.ts';
import { until } from '../../support/until.ts';

/*
 * Replaces three members of the newest release by the present code one by one, and back, while
 * clients write. No acknowledged write, session, ephemeral node or watch may be lost. The leader is
 * replaced last, so the release leads the mixed ensemble on the way up, and the present code on the
 * way back. Session passwords stay secret all the time.
 */

const isKnown = isInHistory(releaseRevision);
const missing = `the history of this clone lacks ${newestRelease}: run git fetch --unshallow --tags`;
const skip = !isKnown && process.env.PEERS !== 'required' && missing;

test(`three members of ${newestRelease} are upgraded and go back under load`, {
  skip,
}, async (t) => {
  assert.ok(isKnown, missing);
  const old = await buildRelease();
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    memberOptions: () => ({ command: old }),
  });
  await ensemble.start();
  for (const member of ensemble.members)
    await until('the passwords are secret', () => givesSecretPassword(member));
  const load = await Load.begin(ensemble.connectString, 6);
  t.after(() => load.close());
  const mixedLeaders = new Set<string | undefined>();
  const inspect = async (): Promise<void> => {
    const scripts = ensemble.members.map(scriptOf);
    assert.deepEqual(
      scripts,
      ensemble.members.map(({ command }) => command[1]),
    );
    if (new Set(scripts).size > 1) mixedLeaders.add(scriptOf(await ensemble.leader()));
    for (const member of ensemble.members)
      assert.ok(await givesSecretPassword(member), member.name);
  };
  await inspect();
  for (const command of [meerkatCommand, old]) {
    load.run();
    await load.untilProgress();
    const change = (member: ServerProcess): void => {
      member.command = command;
    };
    await replaceAll(ensemble, load, change, inspect);
    await load.pauseAndCheck(ensemble.connectString);
    await assertSameTrees(ensemble);
  }
  assert.deepEqual(mixedLeaders, new Set([old[1], meerkatCommand[1]]));
  t.diagnostic(`${load.acknowledged} writes acknowledged, ${load.losses} answers lost`);

  // Both have written to these files, and both read them.
  await load.close();
  const tree = await assertSameTrees(ensemble);
  for (const command of [old, meerkatCommand]) {
    await ensemble.stop();
    for (const member of ensemble.members) member.command = command;
    await ensemble.start();
    assert.deepEqual(await assertSameTrees(ensemble), tree);
  }
});

/** Whether a member protects a new session from the password that follows from its id. */
async function givesSecretPassword({ connectString, port }: ServerProcess): Promise<boolean> {
  await using zk = await connect(connectString);
  const { id } = zk.session ?? assert.fail('the client has no session');
  return !(await takesSession(port, id));
}

/** Asks Linux for the script that a member runs. */
function scriptOf({ pid }: ServerProcess): string | undefined {
  return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')[1];
}

import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { asRoot, nobody } from '../../support/as-root.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { meerkatCommand, RunningProgram } from '../../support/running-program.ts';

test(
  'a server starts with open data of another user, names it, and closes it once it owns it',
  asRoot,
  async (t) => {
    const data = temporaryDirectory('open-data');
    const files = join(data, 'version-2');
    const shell = (script: string) => runProgramOk('sh', ['-ec', script], { cwd: data });
    const runServer = async (): Promise<string> => {
      const user = [`--reuid=${nobody}`, `--regid=${nobody}`, '--groups=2000'];
      const args = ['server', `${await freePort()}`, data];
      const server = new RunningProgram(args, '/', ['setpriv', ...user, ...meerkatCommand]);
      t.after(() => server.close());
      await server.printed(/Meerkat listens/);
      await server.close();
      return server.output;
    };
    await shell('chmod 777 .');
    assert.doesNotMatch(await runServer(), /other users/);

    // As fsGroup leaves the volume of ZooKeeper under another user.
    await shell('chown -R 1234:2000 version-2; chmod -R u=rwX,g=rwX,o=rX version-2');
    assert.match(await runServer(), /other users of this machine can read the data/);

    await shell(`chown -R ${nobody} version-2`);
    assert.doesNotMatch(await runServer(), /other users/);
    const modes = [files, join(files, 'snapshot.0')].map((path) => statSync(path).mode & 0o777);
    assert.deepEqual(modes, [0o770, 0o660]);
  },
);

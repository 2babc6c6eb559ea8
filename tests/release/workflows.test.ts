import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgramOk } from '../support/child-processes.ts';
import { repositoryRoot } from '../support/paths.ts';
import { condaTest, withCondaTools } from '../support/release/conda-tools.ts';

const folder = join(repositoryRoot, '.github/workflows');
const workflows = readdirSync(folder).map((name) => join(folder, name));

test('workflows use no stored secret, no private runner, and only actions pinned by hash', () => {
  for (const file of workflows) {
    const text = readFileSync(file, 'utf8');
    assert.doesNotMatch(text, /\bsecrets\b|self-hosted|pull_request_target|https?:/);
    for (const action of text.match(/(?<=uses: )\w\S+/g) ?? assert.fail(file)) {
      assert.match(action, /^actions\/[\w-]+@[\da-f]{40}$/);
    }
  }
});

condaTest(
  'the workflows pass actionlint, and the scripts of the image ShellCheck',
  [],
  async () => {
    await runProgramOk('actionlint', workflows, withCondaTools);
    const scripts = 'deploy/docker/*.sh deploy/docker/bin/*';
    await runProgramOk('sh', ['-c', `shellcheck ${scripts}`], withCondaTools);
  },
);

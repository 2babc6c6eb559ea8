import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { serviceCommand } from './service-command.ts';

/** Installs Node.js and Meerkat in `folder`, with a link to that. */
function install(t: TestContext, folder: string, link: string) {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'meerkat-service-')));
  t.after(() => fs.rmSync(root, { recursive: true }));
  const at = (path: string): string => join(root, path);
  for (const file of [`${folder}/bin/node`, `${folder}/bin/meerkat`, 'other/node']) {
    fs.mkdirSync(dirname(at(file)), { recursive: true });
    fs.writeFileSync(at(file), '');
  }
  fs.symlinkSync(at(folder), at(link));
  const start = {
    execPath: at(`${folder}/bin/node`),
    argv0: 'node',
    searchPath: ['missing', 'other', `${link}/bin`].map(at).join(delimiter),
    launcher: [at(`${link}/bin/meerkat`)],
  };
  return { at, start };
}

const options = { skip: process.platform === 'win32' };

test('the service keeps the links through which Node.js and Meerkat are updated', options, (t) => {
  const { at, start } = install(t, 'node-v26.0.0', 'node');
  const linked = [at('node/bin/node'), at('node/bin/meerkat')];
  assert.deepEqual(serviceCommand(start, []), linked);
  assert.deepEqual(
    serviceCommand({ ...start, argv0: at('node/bin/node'), searchPath: '' }, []),
    linked,
  );
});

test('the service runs the current revision of a snap', options, (t) => {
  const { at, start } = install(t, 'snap/node/1234', 'snap/node/current');
  const [node] = serviceCommand({ ...start, argv0: start.execPath }, []);
  assert.equal(node, at('snap/node/current/bin/node'));
});

test('a link in a place that the service cannot rely on is resolved', options, (t) => {
  const { at, start } = install(t, 'node-v26.0.0', 'home');
  const real = [start.execPath, at('node-v26.0.0/bin/meerkat')];
  assert.deepEqual(serviceCommand(start, [/\/home\/bin\//]), real);
});

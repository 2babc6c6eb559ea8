import assert from 'node:assert/strict';
import test from 'node:test';
import { readZooCfg } from '../testing/configuration-files.ts';

const start = 'dataDir=/data\nclientPort=2181\n';

test('a value that has swallowed a password is refused without showing it', (t) => {
  const settings = ['tickTime=2000', 'server.1=a:1:2', 'audit.file=/log', 'ssl.protocol=TLS'];
  for (const setting of settings) {
    for (const separator of ['\\\n', ' ']) {
      const text = `${start}${setting}${separator}ssl.keyStore.password=hunter2\n`;
      assert.throws(() => readZooCfg(t, text), /^(?!.*hunter2).*its own line/s);
    }
  }
  readZooCfg(t, `${start}tickTime=2000\nssl.keyStore.password=hunter2\n`);
});

test('passwords and the keys of other programs may have any value', (t) => {
  readZooCfg(t, `${start}ssl.keyStore.password=a.password=b\nplugin.options=db.password=b\n`);
});

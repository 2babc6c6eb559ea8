import assert from 'node:assert/strict';
import { test } from 'node:test';
import { remoteRefusalHint } from './reach-hints.ts';

test('a refusal of another machine is explained by the loopback address, also on a member that is down', () => {
  for (const own of [[], ['http://127.0.0.1:8080']]) {
    assert.match(
      remoteRefusalHint([...own, 'http://zk2.example:8080']) ?? '',
      /^Run the command on a member .*only on 127\.0\.0\.1\. To open .*openTo=all.*clear text/,
    );
  }
  assert.match(remoteRefusalHint(['https://zk2.example:8080']) ?? '', /^If the member is down/);
  assert.equal(remoteRefusalHint(['http://127.0.0.1:8080', 'http://localhost:8081']), undefined);
});

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OpCode } from '@meerkat/protocol';
import { repositoryRoot } from '../paths.ts';
import { ConnectionClosedError, RawConnection } from '../wire.ts';

/** The lines of each exchange that was recorded with a Java server. */
export const recordings: ReadonlyMap<string, readonly string[]> = new Map(
  readFileSync(join(repositoryRoot, 'tests/soak/security/testdata/sasl-java-3.8.0.txt'), 'utf8')
    .trim()
    .split('\n\n')
    .slice(1)
    .map((block) => block.split('\n'))
    .map(([name = '', ...lines]) => [name, lines]),
);

/**
 * Sends the requests of a recording. Replies to tokens must have the recorded bytes, except for the
 * nonce and the proof that depends on it. Other replies must have the same xid, error and length.
 */
export async function replay(port: number, name: string): Promise<void> {
  const connection = await RawConnection.connect(port);
  let nonce = '';
  let rspauth = '';
  let isSasl = false;
  for (const line of recordings.get(name) ?? assert.fail(name)) {
    const recorded = Buffer.from(line.slice(2), 'hex');
    const withNonce = (): string => recorded.toString('latin1').replace(noncePattern, nonce);
    if (line === 'closed') {
      await assert.rejects(connection.nextBytes(), ConnectionClosedError, name);
    } else if (line.startsWith('>')) {
      isSasl = recorded.readInt32BE(4) === OpCode.sasl;
      const request = withNonce();
      rspauth = proof(name, request, '');
      const response = proof(name, request, 'AUTHENTICATE');
      connection.send(Buffer.from(request.replace(/(?<=response=)\w+/, response), 'latin1'));
    } else if (isSasl) {
      const reply = (await connection.nextBytes()).toString('latin1');
      nonce = noncePattern.exec(reply)?.[0] ?? nonce;
      assert.equal(reply, withNonce().replace(/(?<=rspauth=)\w+/, rspauth), name);
    } else {
      assert.deepEqual(outline(await connection.nextBytes()), outline(recorded), name);
    }
  }
  connection.destroy();
}

const noncePattern = /(?<=,nonce=")[\w+/]{40}/;
const passwords: Readonly<Record<string, string>> = {
  super: 'adminsecret',
  quoted: 'p w"d,=;',
  umlaut: 'grün',
};

function outline(reply: Buffer): object {
  return { xid: reply.readInt32BE(0), error: reply.readInt32BE(12), length: reply.length };
}

/** Computes a proof for the directives of `request`, independently of the code under test. */
function proof(name: string, request: string, action: string): string {
  const password = name.endsWith('wrong-password') ? 'wrong' : (passwords[name] ?? 'bobsecret');
  const get = (key: string): string => new RegExp(`,${key}="?([^",]*)`).exec(request)?.[1] ?? '';
  const md5 = (...parts: string[]): string =>
    createHash('md5').update(parts.join(':'), 'latin1').digest('hex');
  const user = Buffer.from(get('username'), 'latin1').toString();
  const secret = Buffer.from(md5(user, get('realm'), password), 'hex').toString('latin1');
  const key = md5(secret, get('nonce'), get('cnonce'));
  return md5(key, ...['nonce', 'nc', 'cnonce', 'qop'].map(get), md5(action, get('digest-uri')));
}

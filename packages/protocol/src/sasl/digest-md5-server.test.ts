import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Secret } from '../base/secret.ts';
import { clientPortService, computeProofs } from './digest-md5.ts';
import { DigestMd5Client } from './digest-md5-client.ts';
import { DigestMd5Server } from './digest-md5-server.ts';
import { SaslError } from './steps.ts';

const passwords = { bob: 'secret', 'jür"gen': 'grün', 小王: '密码' };
const users = new Map(Object.entries(passwords).map(([name, text]) => [name, new Secret(text)]));
const empty = new Uint8Array(0);

/** Runs an exchange up to the client's response. */
function respond(username: string, password: string, nonce = 'n0') {
  const server = new DigestMd5Server(clientPortService, users, nonce);
  const client = new DigestMd5Client(clientPortService, { username, password }, 'c0');
  client.step(empty);
  const response = Buffer.from(client.step(server.step(empty).token ?? empty).token ?? empty);
  return { server, client, response };
}

test('the example of RFC 2831 is accepted and answered with its proof', () => {
  const service = { realm: 'elwood.innosoft.com', uri: 'imap/elwood.innosoft.com' };
  const server = new DigestMd5Server(
    service,
    new Map([['chris', new Secret('secret')]]),
    'OA6MG9tEQGm2hh',
  );
  server.step(empty);
  const response = `charset=utf-8,username="chris",realm="${service.realm}",nonce="OA6MG9tEQGm2hh",nc=00000001,cnonce="OA6MHXh6VqTrRk",digest-uri="${service.uri}",response=d388dad90d4bbd760a152321f2143af7,qop=auth`;
  const { token, user } = server.step(Buffer.from(response));
  assert.equal(user, 'chris');
  assert.equal(Buffer.from(token ?? empty).toString(), 'rspauth=ea40f60335c427b5527b84dbabcdfffd');
});

test('client and server accept each other with names in ASCII, Latin-1 and Chinese', () => {
  for (const [name, password] of Object.entries(passwords)) {
    const { server, client, response } = respond(name, password);
    const { token, user } = server.step(response);
    assert.equal(user, name);
    assert.ok(client.step(token ?? empty).isComplete);
  }
});

test("an unknown user is refused with an empty password and with another user's", () => {
  for (const password of ['', 'secret']) {
    const { server, response } = respond('super', password);
    assert.throws(() => server.step(response), /the user is unknown/);
  }
});

test('a recorded response is refused in another exchange', () => {
  const { response } = respond('bob', 'secret');
  assert.throws(() => respond('bob', 'secret', 'n1').server.step(response), /nonce/);
});

test('an exchange checks only one password', () => {
  const { server, response } = respond('bob', 'guess');
  assert.throws(() => server.step(response), /the password of bob is wrong/);
  assert.throws(() => server.step(respond('bob', 'secret').response), /has ended/);
});

test("an authorisation id is refused unless it is the user's own name", () => {
  const signIn = (username: keyof typeof passwords, id: string): string | null => {
    const password = passwords[username];
    const { server, response } = respond(username, password);
    const authzid = Buffer.from(id).toString('latin1');
    const inputs = { ...clientPortService, username, password, nonce: 'n0', cnonce: 'c0', authzid };
    const directives = `response=${computeProofs(inputs).response},authzid="${id}"`;
    return server.step(Buffer.from(response.toString().replace(/response=\w+/, directives))).user;
  };
  assert.equal(signIn('bob', 'bob'), 'bob');
  assert.equal(signIn('小王', '小王'), '小王');
  for (const id of ['super', 'Bob', '小王', ''])
    assert.throws(() => signIn('bob', id), /bob sent an authorisation id that differs/);
});

test('a response with a missing, repeated or changed part is refused', () => {
  for (const [from, to] of [
    [/response=\w+,/, ''],
    [/(response=\w)\w+/, '$1'],
    [/response=\w+/, '$&0'],
    [/cnonce="c0",/, ''],
    [/$/, ',username="super"'],
    [/$/, `,padding=${'x'.repeat(4096)}`],
    [/qop=auth/, 'qop=auth-conf'],
  ] as const) {
    const { server, response } = respond('bob', 'secret');
    const token = Buffer.from(response.toString().replace(from, to));
    assert.throws(() => server.step(token), SaslError, String(from));
  }
});

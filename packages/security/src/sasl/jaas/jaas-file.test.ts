import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { JaasFile } from './jaas-file.ts';
import { JaasError, parseJaas } from './parse-jaas.ts';

const directory = mkdtempSync(join(tmpdir(), 'meerkat-jaas-'));
after(() => rmSync(directory, { recursive: true }));

function read(text: string | Buffer, prefix = ''): JaasFile {
  const path = join(directory, 'jaas.conf');
  writeFileSync(path, text);
  return new JaasFile(prefix + path, new Map([['java.specification.version', '17']]));
}

function usersOf(text: string | Buffer): Record<string, string> {
  const login = read(text).serverLogin('Server');
  assert.ok(login.mechanism === 'DIGEST-MD5');
  return Object.fromEntries([...login.users].map(([name, secret]) => [name, secret.reveal()]));
}

test('27 files have the same users as in Java, or are refused where Java finds none', () => {
  const recorded = readFileSync(
    new URL('../../../src/sasl/jaas/testdata/java-17.json', import.meta.url),
    'utf8',
  );
  const cases = JSON.parse(recorded) as { text: string; users: object | null }[];
  assert.equal(cases.length, 27);
  for (const { text, users } of cases) {
    if (users === null) assert.throws(() => usersOf(text), JaasError, text);
    else assert.deepEqual(usersOf(text), users, text);
  }
});

test("a section with Kafka's PlainLoginModule has only the users of its user_ options", () => {
  const text = `Server { // for the brokers\r
    org.apache.kafka.common.security.plain.PlainLoginModule required\r
    username="admin" password="a" /* user_old="b" */ user_kafka="c//d";\r
  };`;
  assert.deepEqual(usersOf(text), { kafka: 'c//d' });
});

test('a module that would look users up elsewhere is refused', () => {
  assert.throws(() => usersOf('Server { a.LdapLoginModule required url="x"; };'), /has neither/);
});

test('an error has the line, and no part of a password', () => {
  for (const value of ["'hunter2'", '2hunter', '"a"hunter2"', 'a hunter2', `"\${hunter2}"`]) {
    assert.throws(
      () => usersOf(`Server {\n M required user_a=${value}; };`),
      ({ message }: Error) => message.includes('line 2') && !message.includes('hunter'),
      value,
    );
  }
});

test('Krb5LoginModule uses a keytab or a ticket cache only if its flag is set', () => {
  const module = `a.Krb5LoginModule required keyTab="\${user.home}/k" ticketCache=c`;
  const file = read(
    `A { ${module} useKeyTab=true principal=p; }; B { ${module} useTicketCache=TRUE; };`,
  );
  const none = {
    mechanism: 'GSSAPI',
    principal: undefined,
    keytab: undefined,
    ticketCache: undefined,
  };
  assert.deepEqual(file.serverLogin('A'), { ...none, principal: 'p', keytab: `${homedir()}/k` });
  assert.deepEqual(file.clientLogin('B'), { ...none, ticketCache: 'c' });
  assert.throws(() => file.serverLogin('B'), /no option principal/);
});

test("the location may have Java's prefixes, and must be a regular file", () => {
  for (const prefix of ['=', 'file:', 'file://'])
    assert.deepEqual(read('A {};', prefix).sections, ['A']);
  assert.throws(() => new JaasFile(directory), /not a regular file/);
  assert.throws(() => new JaasFile(join(directory, 'missing')), JaasError);
});

test('an empty property does not give a user an empty password', () => {
  const parse = (value: string) => parseJaas(`Server { M required user_a="${value}"; };`, () => '');
  assert.throws(() => parse(`\${PASSWORD}`), /line 1: a value refers to an empty property/);
  assert.equal(parse(`x\${SUFFIX}`).get('Server')?.[0]?.options.get('user_a'), 'x');
});

test('a byte order mark and comments in Latin-1 do not change the users', () => {
  const text = 'Server {\r\n  a.DigestLoginModule required user_ann="pä"; // ä\r\n};/* \r\nä */';
  assert.deepEqual(usersOf(`\ufeff${text}`), { ann: 'pä' });
  assert.deepEqual(usersOf(Buffer.from(text.replace('pä', 'p'), 'latin1')), { ann: 'p' });
});

test('a password in Latin-1 and a file in UTF-16 are refused with the line', () => {
  const text = 'Server {\r\n  a.DigestLoginModule required user_ann="pä";\r\n};\r\n';
  assert.throws(() => usersOf(Buffer.from(text, 'latin1')), /: line 2 is not in UTF-8; save/);
  assert.throws(() => usersOf(Buffer.from(text, 'utf16le')), /: line 1 .* as in UTF-16; save/);
});

test('typographic quotes stay in a password as in Java, and a warning names their line', () => {
  const text = 'Server {\n a.DigestLoginModule required\n user_bob=\u201chunter\u201d;\n};';
  assert.deepEqual(usersOf(text), { bob: '\u201chunter\u201d' });
  assert.deepEqual(read(text).warnings, [
    'line 3 has a blank or punctuation outside ASCII, such as a typographic quote; type it again',
  ]);
  assert.deepEqual(read('// \u201c\nServer { a required user_b="\u00a0\u201c"; };').warnings, []);
});

test('the refusal of a pasted file names the line, but no password', () => {
  for (const [text, cause] of [
    ['Server {\n\u00a0 a required user_b="hunter"; };', /line 2 has a blank or punctuation/],
    ['Server\u00a0{ a required user_b="hunter"; };', /line 1 has a blank or punctuation/],
    ['Server { a required\n\u00a0user_b="hunter"; };', /line 2 has a blank or punctuation/],
    ['Server { a required\nuser_b="hunter\u201d;\n};', /line 2 has a blank or punctuation/],
    ['Server { a required\nuser_b="hunter"\uff1b\n};', /line 2 has a blank or punctuation/],
  ] as const) {
    assert.throws(
      () => usersOf(text),
      ({ message }: Error) => cause.test(message) && !message.includes('hunter'),
    );
  }
});

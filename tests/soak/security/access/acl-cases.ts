import { type Acl, Perms } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { digestId } from '../../../support/clients.ts';

const { acl } = operations;
const ann = digestId('ann:a');
const ben = digestId('ben:b');

const grantees = {
  world: ['anyone'],
  digest: [ann, ben],
  ip: ['127.0.0.1', '127.0.0.0/8', '10.0.0.0/8'],
  sasl: ['bob', 'anna', 'any'],
  x509: [String.raw`CN=alice,OU=a\+b,O=Lab\, Inc.`, 'CN=alice'],
};

/** Each grantee with no permission, with each single one and with all; and some combinations. */
export const allAcls: readonly (readonly Acl[])[] = [
  ...Object.entries(grantees).flatMap(([scheme, ids]) =>
    ids.flatMap((id) => [0, ...Object.values(Perms)].map((perms) => acl(scheme, id, perms))),
  ),
  [...acl('digest', ann, Perms.read), ...acl('digest', ben, Perms.write)],
  [...acl('world', 'anyone', Perms.read), ...acl('digest', ann, Perms.all & ~Perms.read)],
  [...acl('digest', ann), ...acl('ip', '10.0.0.1', Perms.read)],
  [
    ...Array.from({ length: 20 }, (_, i) => acl('sasl', `user${i}`)).flat(),
    ...acl('sasl', 'any', Perms.read),
    ...acl('digest', ben, Perms.create),
  ],
];

/** Enough to show that a leader understands every identity that a follower forwards. */
export const writeAcls: typeof allAcls = allAcls.filter(([first]) => first?.perms === Perms.write);

/** Ids near the border of what their scheme accepts in an ACL. */
export const doubtfulIds: Readonly<Record<string, readonly string[]>> = {
  digest: ['a', 'a:', ':b', ':', 'a:b:', 'a::b', 'a:b:c'],
  sasl: ['', 'a/b/c', 'a@R', 'a/h@R', 'a/h/i@R', 'a@R@S', 'a@R/x', '@'],
  ensemble: ['one'],
  super: [''],
  key: ['1'],
  x509: [
    ['CN=alice,O=Lab', 'CN=alice, O=Lab', 'cn=alice,o=lab', 'alice', '', ' ', 'CN=', '=a'],
    ['CN=a+OU=b', 'CN=a+', 'CN=a;O=b', 'CN=a,', ',CN=a', 'FOO=bar', ' CN = a ', 'O=Größe €'],
    ['CN="a,b"', 'CN="a', 'CN="a"b', 'CN="a" ,O=b', 'CN=a"b', 'CN=a<b', 'CN=a=b', 'CN=a#b'],
    ['CN=\\#a', 'CN=a\\', 'CN=a\\z', 'CN=a\\41', 'CN=a\\4', 'CN=\\ a\\ ', 'CN=a\\\\,O=b'],
    ['EMAILADDRESS=a@b,CN=x', 'E=a@b', 'SERIALNUMBER=4', 'OID.2.5.4.3=a', '3.1=a', '1=a'],
    ['2.5.4.5=#13023432', '2.5.4.5=#130234', '1.2.840.113549.1.9.1=#16036140 62', 'CN=#'],
  ].flat(),
};

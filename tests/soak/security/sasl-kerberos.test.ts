import assert from 'node:assert/strict';
import { after } from 'node:test';
import { AuthFailedError, connect, type KerberosCredential } from '@meerkat/client';
import { clientPortService, SaslError } from '@meerkat/protocol';
import { createSaslServer, GssapiClient } from '@meerkat/security/sasl';
import { hasPeer, type PeerName, peerTest } from '../../harness/peers.ts';
import { type ServerOptions, withServer } from '../../harness/server-process.ts';
import { realm, TestKdc } from '../../support/security/kdc.ts';
import {
  jaasProperty,
  signInWithClient,
  signInWithJava,
  signInWithKazoo,
  signInWithShell,
} from '../../support/security/sasl-clients.ts';

const service = 'zookeeper/127.0.0.1';
const hbase = 'hbase/node7.example';
const java: PeerName[] = ['krb5kdc', 'java', 'zookeeper.jar'];
const kazoo: PeerName[] = ['krb5kdc', 'kazoo', 'pure-sasl'];
const started = hasPeer('krb5kdc')
  ? await TestKdc.start([service, hbase, 'alice', 'late', 'rotated'])
  : null;
await started?.kinit(hbase);
after(() => started?.close());

function kdc(): TestKdc {
  return started ?? assert.fail('the KDC runs');
}

function login(principal: string): KerberosCredential {
  return { mechanism: 'GSSAPI', principal, keytab: kdc().keytab(principal) };
}

function properties(jaas: string): Record<string, string> {
  return { ...jaasProperty(jaas), 'java.security.krb5.conf': kdc().configFile };
}

function options(
  config: Record<string, string> = {},
  jaas = kdc().jaasSection('Server', service),
): ServerOptions {
  return { target: 'meerkat', config, systemProperties: properties(jaas) };
}

peerTest(
  "after kinit, Java's client, kazoo, our client and our shell sign in",
  [...java, ...kazoo],
  () =>
    withServer(
      options({ sessionRequireClientSASLAuth: 'true', 'fips-mode': 'true' }),
      async ({ connectString }) => {
        const client = {
          ...properties(
            'Client { com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true; };',
          ),
          'zookeeper.server.principal': service,
        };
        const id = `${hbase}@${realm}`;
        assert.equal(await signInWithJava(connectString, client), id);
        assert.equal(await signInWithKazoo(connectString, { mechanism: 'GSSAPI' }), id);
        assert.equal(await signInWithClient(connectString, { mechanism: 'GSSAPI' }), id);
        assert.equal(await signInWithShell(connectString, client), id);
      },
    ),
);

peerTest(
  'host and realm are removed from the ids of 150 clients that arrive at once',
  ['krb5kdc'],
  () =>
    withServer(
      options({
        'kerberos.removeHostFromPrincipal': 'true',
        'kerberos.removeRealmFromPrincipal': 'true',
      }),
      async ({ connectString }) => {
        const ids = Array.from({ length: 150 }, () =>
          signInWithClient(connectString, login(hbase)),
        );
        assert.deepEqual(new Set(await Promise.all(ids)), new Set(['hbase']));
      },
    ),
);

const provider = {
  'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
};
const rule = { 'security.auth_to_local': `RULE:[2:$1@$0](hb.*@${realm})s/hb(.*)@.*/datab$1/` };

peerTest('a rule of auth_to_local gives our client the same id on both servers', java, async () => {
  for (const target of ['java', 'meerkat'] as const) {
    const config = target === 'java' ? { ...rule, ...provider } : rule;
    await withServer({ ...options(config), target }, async ({ connectString }) => {
      assert.equal(
        await signInWithClient(connectString, login(hbase)),
        `database/node7.example@${realm}`,
      );
    });
  }
});

peerTest(
  'a principal without a rule, a ticket for another service and a password are refused',
  ['krb5kdc'],
  () =>
    withServer(options(rule), async ({ connectString }) => {
      for (const sasl of [
        login('alice'),
        { ...login(hbase), serverPrincipal: 'alice' },
        { username: 'alice', password: '' },
      ]) {
        await assert.rejects(signInWithClient(connectString, sasl), /the server rejected/);
      }
      await assert.rejects(
        signInWithClient(connectString, { ...login(hbase), service: 'other' }),
        /no ticket for other\/127.0.0.1/,
      );
    }),
);

peerTest("an authorisation id that is not the client's principal is refused", kazoo, () =>
  withServer(options(), async (server) => {
    await assert.rejects(
      signInWithKazoo(server.connectString, { mechanism: 'GSSAPI', authorization_id: 'super' }),
    );
    await server.stop();
    assert.match(server.log, /authorisation id that differs/);
  }),
);

peerTest('a keytab without the principal prevents the start', ['krb5kdc'], async () => {
  const jaas = kdc().jaasSection('Server', service).replace(`"${service}@`, '"other@');
  await assert.rejects(
    withServer(options({}, jaas), async () => {}),
    /No key table entry found for other@.*ended: 2/s,
  );
});

peerTest('a new key in the keytab is used without a restart', ['krb5kdc'], () =>
  withServer(options({}, kdc().jaasSection('Server', 'rotated')), async ({ connectString }) => {
    const signIn = (name: string) =>
      signInWithClient(connectString, { ...login(name), serverPrincipal: 'rotated' });
    await signIn(hbase);
    await kdc().admin(`ktadd -k ${kdc().keytab('rotated')} rotated`);
    assert.equal(await signIn('alice'), `alice@${realm}`);
  }),
);

peerTest('a client keeps trying while no KDC answers', ['krb5kdc'], () =>
  withServer(options(), async ({ connectString }) => {
    await kdc().close();
    const sasl = login('late');
    const patient = signInWithClient(connectString, sasl);
    const error: unknown = await connect(connectString, { sasl, connectTimeoutMs: 1000 }).catch(
      (cause: unknown) => cause,
    );
    await kdc().restart();
    assert.ok(error instanceof Error && !(error instanceof AuthFailedError));
    assert.equal(await patient, `late@${realm}`);
  }),
);

peerTest(
  'a ticket is refused when it is cut, too long or replayed, or its exchange is closed',
  ['krb5kdc'],
  async () => {
    const client = new GssapiClient(login('alice'), { principal: service });
    const ticket = (await client.step(new Uint8Array(0))).token ?? assert.fail();
    client.close();
    const accept = (token: Uint8Array, closesEarly = false) => {
      const server = createSaslServer(login(service), clientPortService);
      const step = server.step(token);
      if (closesEarly) queueMicrotask(() => server.close());
      return step.finally(() => server.close());
    };
    for (let length = 0; length < ticket.length; length += 13) {
      await assert.rejects(accept(ticket.subarray(0, length)), SaslError);
    }
    await assert.rejects(accept(new Uint8Array(70_000)), /longer than/);
    await assert.rejects(accept(ticket, true), /has ended/);
    await accept(ticket);
    await assert.rejects(accept(ticket), /replay/);
  },
);

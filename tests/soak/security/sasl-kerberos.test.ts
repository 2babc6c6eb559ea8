import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { AuthFailedError, connect, type KerberosCredential } from '@meerkat/client';
import { clientPortService, SaslError } from '@meerkat/protocol';
import { createSaslServer, GssapiClient } from '@meerkat/security/sasl';
import { runProgramOk } from '../../support/child-processes.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { hasPeer, type PeerName, peerTest } from '../../support/peers.ts';
import { realm, TestKdc, trustedRealm } from '../../support/security/kdc.ts';
import {
  jaasProperty,
  signInWithClient,
  signInWithJava,
  signInWithKazoo,
  signInWithShell,
} from '../../support/security/sasl-clients.ts';
import { type ServerOptions, withServer } from '../../support/server-process.ts';

const service = 'zookeeper/127.0.0.1';
const hbase = 'hbase/node7.example';
const java: PeerName[] = ['krb5kdc', 'java', 'zookeeper.jar'];
const kazoo: PeerName[] = ['krb5kdc', 'kazoo', 'pure-sasl'];
const started = hasPeer('krb5kdc')
  ? await TestKdc.start([
      service,
      hbase,
      'alice',
      'late',
      'rotated',
      'replaced',
      'patient',
      'zookeeper/zk7.lab.example',
    ])
  : null;
const analyst = `analyst@${trustedRealm}`;
const trustedNode = `hbase/node8.example@${trustedRealm}`;
await started?.addTrustedRealm([analyst, trustedNode]);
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

peerTest('principals without a short name have the same ids on both servers', java, async () => {
  const config = {
    'security.auth_to_local': `RULE:[1:$1@$0](alice@.*) RULE:[2:$1@$0](.*@${realm})s/@.*//`,
    'kerberos.removeHostFromPrincipal': 'true',
    'kerberos.removeRealmFromPrincipal': 'true',
  };
  const jaas = kdc().jaasSection('Server', service);
  for (const target of ['java', 'meerkat'] as const) {
    const all = target === 'java' ? { ...config, ...provider } : config;
    await withServer({ ...options(all, jaas), target }, async ({ connectString }) => {
      const ids = [];
      for (const name of [analyst, trustedNode, 'alice', 'patient', hbase]) {
        const client = properties(kdc().jaasSection('Client', name));
        const server = { 'zookeeper.server.principal': `${service}@${realm}` };
        const sasl = { ...login(name), serverPrincipal: `${service}@${realm}` };
        // ZooKeeper takes such an id from the client, and only Java's sends one.
        ids.push(await signInWithJava(connectString, { ...client, ...server }));
        assert.equal(await signInWithClient(connectString, sasl), ids.at(-1), target);
      }
      assert.deepEqual(ids, [analyst, trustedNode, `alice@${realm}`, `patient@${realm}`, 'hbase']);
    });
  }
});

peerTest('both servers accept the right key under another version number', java, async () => {
  const [own, other] = ['zookeeper/by-hand', 'zookeeper/other'];
  const keytab = kdc().keytab(own);
  await kdc().admin(...[own, other].map((name) => `addprinc -kvno 2 -pw secret ${name}`));
  const entries = [other, own].map(
    (name) => `addent -password -p ${name} -k 1 -e aes256-cts\nsecret\n`,
  );
  await runProgramOk('/usr/bin/ktutil', [], { input: `${entries.join('')}wkt ${keytab}\n` });
  for (const target of ['java', 'meerkat'] as const) {
    const all = options(target === 'java' ? provider : {}, kdc().jaasSection('Server', own));
    await withServer({ ...all, target }, async ({ connectString }) => {
      const signIn = (serverPrincipal: string) =>
        signInWithClient(connectString, { ...login(hbase), serverPrincipal });
      assert.equal(await signIn(own), `${hbase}@${realm}`);
      await assert.rejects(signIn(other), target);
    });
  }
});

peerTest('a refused ticket is not used again', ['krb5kdc'], () =>
  withServer(options({}, kdc().jaasSection('Server', 'replaced')), async ({ connectString }) => {
    const signIn = () =>
      signInWithClient(connectString, { ...login('alice'), serverPrincipal: 'replaced' });
    await signIn();
    await kdc().admin(`ktadd -k ${kdc().keytab('next')} replaced`);
    writeFileSync(kdc().keytab('replaced'), readFileSync(kdc().keytab('next')));
    await assert.rejects(signIn(), AuthFailedError);
    assert.equal(await signIn(), `alice@${realm}`);
  }),
);

peerTest(
  'a valid ticket needs no KDC: late in its life, and after a lost connection',
  ['krb5kdc'],
  async (t) => {
    const exchange = async (isLost: boolean): Promise<void> => {
      const client = new GssapiClient(login('patient'), { principal: 'alice' });
      const server = createSaslServer(login('alice'), clientPortService);
      try {
        const { token } = await client.step(new Uint8Array(0));
        if (!isLost)
          await client.step((await server.step(token ?? assert.fail())).token ?? assert.fail());
      } finally {
        client.close();
        server.close();
      }
    };
    await exchange(false);
    kdc().signal('SIGSTOP');
    try {
      // The tickets last a day. A dial that waited for this KDC would fail.
      const laterMs = Date.now() + 13 * 3_600_000;
      t.mock.method(Date, 'now', () => laterMs);
      for (const isLost of [false, true, false]) await exchange(isLost);
    } finally {
      kdc().signal('SIGCONT');
    }
  },
);

peerTest('a server without a realm has that of its host', ['krb5kdc'], async () => {
  const config = readFileSync(kdc().configFile, 'utf8');
  const elsewhere = config.replace(`default_realm = ${realm}`, `default_realm = ${trustedRealm}`);
  writeFileSync(kdc().configFile, `${elsewhere}[domain_realm]\n  .lab.example = ${realm}\n`);
  try {
    const own = { ...login('alice'), principal: `alice@${realm}` };
    const client = new GssapiClient(own, { principal: 'zookeeper/zk7.lab.example' });
    const { token } = await client.step(new Uint8Array(0));
    client.close();
    assert.ok(Buffer.from(token ?? []).includes(realm));
  } finally {
    writeFileSync(kdc().configFile, config);
  }
});

peerTest(
  'the replay cache is in dataDir if its usual folder cannot be written',
  ['krb5kdc'],
  async () => {
    const dataDir = temporaryDirectory('data');
    const client = new GssapiClient(login('alice'), { principal: service });
    const ticket = (await client.step(new Uint8Array(0))).token ?? assert.fail();
    client.close();
    const accept = () => {
      const server = createSaslServer(login(service), clientPortService, dataDir);
      return server.step(ticket).finally(() => server.close());
    };
    process.env.KRB5RCACHEDIR = join(dataDir, 'missing');
    try {
      await accept();
      await assert.rejects(accept(), /replay/);
      assert.ok(statSync(join(dataDir, 'kerberos-replay-cache')).size > 0);
    } finally {
      process.env.KRB5RCACHEDIR = kdc().directory;
    }
  },
);

peerTest('a ticket for another service and a password are refused', ['krb5kdc'], () =>
  withServer(options(rule), async ({ connectString }) => {
    for (const sasl of [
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

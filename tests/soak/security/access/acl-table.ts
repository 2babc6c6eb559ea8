import {
  type Acl,
  AddWatchMode,
  ErrorCode,
  EventType,
  errorName,
  formatAcl,
  OpCode,
  Perms,
} from '@meerkat/protocol';
import { operations as op } from '@meerkat/simulator';
import { ConnectionClosedError } from '../../../support/wire.ts';
import { type Answer, WireClient } from '../../../support/wire-client.ts';
import { allAcls, doubtfulIds } from './acl-cases.ts';

/** The answers of a server: by case, such as an ACL and an identity, then by operation. */
export type AclTable = Map<string, Record<string, string>>;

type Clients = ReadonlyMap<string, WireClient>;

/**
 * Tries every operation with every ACL and identity.
 * @param leaderPort the port of the leader, if `port` is that of a follower
 */
export async function recordAclTable(
  port: number,
  clients: Clients,
  acls = allAcls,
  leaderPort = port,
): Promise<AclTable> {
  const table: AclTable = new Map();
  const root = await WireClient.open(port, ['super:secret']);
  const rootOnLeader = await WireClient.open(leaderPort, ['super:secret']);
  await root.succeed(op.create('/open'));
  for (const [i, acl] of acls.entries()) {
    const rows = [...clients].map(([name, client]) => ({ name, client, cells: {} }));
    await recordRequests(root, rows, `/t${i}`, acl);
    await recordEvents(root, rows, `/t${i}`, acl);
    // A reconfiguration is slow, so only the ACLs that matter are tried.
    if (acl[0]?.perms === Perms.write || acl.length > 1) {
      await recordReconfig(rootOnLeader, rows, acl);
    }
    for (const { name, cells } of rows) table.set(`${aclText(acl)} for ${name}`, cells);
  }
  for (const [name, client] of clients) table.set(name, await describeIdentity(root, client, name));
  for (const [scheme, ids] of Object.entries(doubtfulIds)) {
    for (const id of ids) {
      const { err } = await root.call(op.sequential('/id', { acl: op.acl(scheme, id) }));
      table.set(`${scheme}:${id}`, { validity: errorName(err) });
    }
  }
  for (const [scheme, text] of authRequests) {
    table.set(`auth ${scheme} ${text}`, { auth: await tryAuth(port, scheme, text) });
  }
  return table;
}

interface Row {
  readonly client: WireClient;
  readonly cells: Record<string, string>;
}

async function recordRequests(
  root: WireClient,
  rows: readonly Row[],
  path: string,
  acl: readonly Acl[],
): Promise<void> {
  await root.succeed(op.create(path, { acl }), ...rows.map((_, k) => op.create(`${path}/d${k}`)));
  await Promise.all(
    rows.map(async ({ client, cells }, k) => {
      const requests = Object.entries(requestsOn(path, k, acl));
      const answers = await client.pipeline(requests.map(([, request]) => request));
      for (const [i, [name, [type]]] of requests.entries()) {
        cells[name] = describe(type, answers[i] as Answer);
      }
    }),
  );
}

function requestsOn(path: string, k: number, acl: readonly Acl[]): Record<string, op.Operation> {
  const own = `/open${path}-${k}`;
  return {
    getData: op.getData(path),
    exists: op.exists(path),
    getChildren: op.getChildren(path),
    getChildren2: op.getChildren2(path),
    getAllChildrenNumber: op.onPath(OpCode.getAllChildrenNumber, path),
    getACL: op.onPath(OpCode.getACL, path),
    setData: op.setData(path, 'x'),
    'setData with a wrong version': op.setData(path, 'x', 999),
    setACL: op.setAcl(path, acl),
    'setACL with a wrong version': op.setAcl(path, acl, 999),
    create: op.create(`${path}/n${k}`),
    'create of an existing child': op.create(`${path}/d${k}`),
    delete: op.remove(`${path}/d${k}`),
    'delete of a missing child': op.remove(`${path}/none`),
    check: op.multi([op.check(path)]),
    'check with a wrong version': op.multi([op.check(path, 999)]),
    'mixed multi': op.multi([op.create(own), op.setData(path, 'y'), op.create(`${path}/m${k}`)]),
    'effect of the mixed multi': op.getData(own),
    'ACL from the same multi': op.multi([op.create(`${own}a`, { acl }), op.setData(`${own}a`, '')]),
    multiRead: op.multi(
      [op.getData('/open'), op.getData(path), op.getChildren(path)],
      OpCode.multiRead,
    ),
    addWatch: op.onPathWith(OpCode.addWatch, path, AddWatchMode.persistent),
    'recursive addWatch': op.onPathWith(
      OpCode.addWatch,
      `${path}/r`,
      AddWatchMode.persistentRecursive,
    ),
    'watch on a missing child': op.exists(`${path}/e`, true),
    sync: op.onPath(OpCode.sync, path),
  };
}

/** Fires the watches that `requestsOn` has set, then asks for events that were missed. */
async function recordEvents(
  root: WireClient,
  rows: readonly Row[],
  path: string,
  acl: readonly Acl[],
): Promise<void> {
  const collect = (name: string, request: op.Operation) =>
    Promise.all(
      rows.map(async ({ client, cells }) => {
        await client.succeed(request);
        const events = client.events.splice(0);
        cells[name] = events
          .map((event) => `${eventNames.get(event.type)} ${event.path?.replace(path, '.')}`)
          .join();
      }),
    );
  // Receives the events of the other clients' requests, whose order is not defined.
  await collect('events', op.exists('/'));
  const children = ['e', 'r', 'r/secret'].map((name) => op.create(`${path}/${name}`, { acl }));
  await root.succeed(op.setData(path, 'z'), ...children, op.remove(`${path}/r/secret`));
  await collect('events', op.exists('/'));
  const lists = { data: [path], child: [path] };
  await collect('setWatches', op.setWatches(0, lists));
  await collect('setWatches without changes', op.setWatches(2 ** 50, lists));
}

const eventNames = new Map<number, string>(
  Object.entries(EventType).map(([name, type]) => [type, name]),
);

/** Removes a server that is no member, which succeeds without a change of members. */
async function recordReconfig(
  rootOnLeader: WireClient,
  rows: readonly Row[],
  acl: readonly Acl[],
): Promise<void> {
  // A Java leader checks writes against the old ACL until it has applied the new one, and a
  // follower can answer before that.
  await rootOnLeader.succeed(op.setAcl('/zookeeper/config', acl));
  const request = op.reconfig({ joining: null, leaving: '9', newMembers: null, fromConfig: -1 });
  for (const { client, cells } of rows)
    cells.reconfig = errorName((await client.call(request)).err);
}

async function describeIdentity(
  root: WireClient,
  client: WireClient,
  name: string,
): Promise<Record<string, string>> {
  if (name.startsWith('x509')) await client.succeed(op.auth('x509', ''));
  await client.call(op.create(`/${name}`, { acl: op.acl('auth', '') }));
  return {
    whoAmI: (await client.whoAmI()).join(' '),
    'ACL of auth': describe(OpCode.getACL, await root.call(op.onPath(OpCode.getACL, `/${name}`))),
  };
}

const authRequests = [
  ['ensemble', 'two'],
  ['ensemble', ''],
  ['ensemble', 'three'],
  ['sasl', 'bob'],
  ['x509', 'CN=admin'],
  ['super', ''],
  ['ip', '10.0.0.1'],
] as const;

async function tryAuth(port: number, scheme: string, credentials: string): Promise<string> {
  const client = await WireClient.open(port);
  try {
    const { err } = await client.call(op.auth(scheme, credentials));
    return err === ErrorCode.ok ? (await client.whoAmI()).join(' ') : errorName(err);
  } catch (error) {
    if (error instanceof ConnectionClosedError) return 'closed';
    throw error;
  }
}

function describe(type: number, answer: Answer): string {
  if (answer.err !== ErrorCode.ok) return errorName(answer.err);
  if (type === OpCode.getACL) return aclText(op.readAcls(answer.body));
  if (type !== OpCode.multi && type !== OpCode.multiRead) return errorName(answer.err);
  return op
    .readMultiResults(answer)
    .map(({ err }) => errorName(err))
    .join();
}

function aclText(acl: readonly Acl[]): string {
  return acl.map(formatAcl).sort().join(' ');
}

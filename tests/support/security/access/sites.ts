/** The three kinds of ensembles of the table of access, each with its callers. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { startAdminEnsemble } from '../../admin/admin-servers.ts';
import { asSuperuser, superuserKey } from '../../admin/superuser.ts';
import { runMeerkatOk } from '../../meerkat.ts';
import { temporaryDirectory } from '../../paths.ts';
import { until } from '../../until.ts';
import { keysOfMachine } from '../doors.ts';
import { InitEnsemble } from '../init-ensemble.ts';

/** `owner` has the private znodes. `service` is the account that runs a member. */
export type Who =
  | 'anonymous'
  | 'user'
  | 'confined user'
  | 'removed user'
  | 'removed member'
  | 'owner'
  | 'service'
  | 'superuser';

type Tls = { readonly ca: string; readonly cert?: string; readonly key?: string };

/** The credentials of a caller. */
export interface Caller {
  readonly digest?: string;
  readonly tls?: Tls;
  /** For the ports between members. Default: `tls`. */
  readonly memberTls?: Tls;
}

/** A running ensemble, and one of its members. */
export interface Site {
  readonly callers: Partial<Record<Who, Caller>> & Record<'owner', Caller>;
  readonly clientPort: number;
  readonly url: string;
  /** Only that of the leader is open. */
  readonly quorumPorts: readonly number[];
  readonly configPath: string;
  readonly dataDirectory: string;
  /** What all members have printed. */
  output(): string;
}

export function sessionSecretOf(dataDirectory: string): string {
  const text = readFileSync(join(dataDirectory, 'version-2/sessionSecret'), 'utf8');
  return (JSON.parse(text) as { secret: string }).secret;
}

/** All words are allowed, so that the table also holds for operators who allow them. */
const words = { '4lw.commands.whitelist': '*' };

export async function startInit(t: TestContext): Promise<Site> {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start('4lw.commands.whitelist=*\npreAllocSize=64\n');
  await ensemble.run('user', 'add', 'reports', 'billing=/billing', 'former');
  const ofMachine = (id: number): Caller => {
    const { tools, member } = keysOfMachine(ensemble.machine(id));
    return { tls: tools, memberTls: member };
  };
  const callers = {
    anonymous: { tls: { ca: ensemble.tlsOf('orders').ca } },
    user: { tls: ensemble.tlsOf('reports') },
    'confined user': { tls: ensemble.tlsOf('billing') },
    'removed user': { tls: ensemble.tlsOf('former') },
    'removed member': ofMachine(3),
    owner: { tls: ensemble.tlsOf('orders') },
    service: ofMachine(2),
    superuser: { tls: ensemble.tlsOf('admin') },
  };
  await ensemble.run('user', 'remove', 'former');
  await ensemble.run('member', 'remove', '3');
  const secretAt = (id: number): string => sessionSecretOf(join(ensemble.machine(id), 'data'));
  await until('the others have a secret that the removed member lacks', () =>
    [1, 2].every((id) => secretAt(id) !== secretAt(3)),
  );
  await ensemble.members.get(3)?.close();
  return {
    callers,
    clientPort: ensemble.clientPort(1),
    url: `https://127.0.0.1:${ensemble.adminPort(1)}`,
    quorumPorts: ensemble.ports.slice(0, 2).map(([, port = 0]) => port),
    configPath: join(ensemble.machine(1), 'zoo.cfg'),
    dataDirectory: join(ensemble.machine(1), 'data'),
    output: () => [...ensemble.members.values()].map(({ output }) => output).join(''),
  };
}

/** Its users have passwords, and its rules are those of the guide for such an ensemble. */
export async function startAdopted(t: TestContext): Promise<Site> {
  const site = await startMembers(t, { ...superuserKey, reconfigEnabled: 'true' });
  const folder = join(temporaryDirectory('adopted'), 'cluster');
  const env = { MEERKAT_AUTH: asSuperuser.authorization };
  await runMeerkatOk(['adopt', site.configPath, '--folder', folder], { env });
  for (const rule of ['confine digest:billing /billing', 'block digest:former'])
    await runMeerkatOk(['rules', ...rule.split(' '), '--folder', folder]);
  // The manual's step after the removal of a member.
  const known = sessionSecretOf(site.dataDirectory);
  await runMeerkatOk(['rules', 'block', 'member:3', '--folder', folder]);
  await until('the secret is new', () => sessionSecretOf(site.dataDirectory) !== known);
  const callers = {
    ...site.callers,
    'confined user': { digest: 'billing:hidden-password' },
    'removed user': { digest: 'former:hidden-password' },
    superuser: { digest: 'super:s3' },
  };
  return { ...site, callers };
}

/** It has no superuser, and so no rules. */
export function startPlain(t: TestContext): Promise<Site> {
  return startMembers(t, {});
}

async function startMembers(t: TestContext, keys: Record<string, string>): Promise<Site> {
  const config = { ...words, ...keys, tickTime: 2000, 'audit.enable': 'true' };
  const { ensemble, urlOf } = await startAdminEnsemble(t, {
    voters: ['meerkat', 'meerkat'],
    config,
  });
  const { port, configPath, dataDirectory } = ensemble.member(1);
  const lines = readFileSync(configPath, 'utf8').matchAll(/^server\.\d=[\d.]+:(\d+)/gm);
  return {
    callers: {
      anonymous: {},
      user: { digest: 'reports:hidden-password' },
      owner: { digest: 'orders:hidden-password' },
    },
    clientPort: port,
    url: urlOf(1),
    quorumPorts: [...lines].map(([, quorumPort]) => Number(quorumPort)),
    configPath,
    dataDirectory,
    output: () => ensemble.members.map(({ log }) => log).join(''),
  };
}

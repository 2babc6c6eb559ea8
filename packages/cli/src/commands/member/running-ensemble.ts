import { Cluster, type ClusterMember } from '@meerkat/api';
import { type Reconfiguration, ZooKeeperError } from '@meerkat/client';
import { isVoter, type QuorumConfig } from '@meerkat/engine';
import { asZxid, counterOf, ErrorCode } from '@meerkat/protocol';
import { askWord, parseSrvr } from '@meerkat/server/members';
import { awaitReconnection } from '@meerkat/shell';
import { AdminClient } from '../../admin/admin-client.ts';
import { adminOrigin } from '../../admin/admin-origin.ts';
import type { Change } from '../../base/change.ts';
import { memberChangeLimits } from '../../base/limits.ts';
import { addressesOf } from '../../folder/client-properties.ts';
import { EnsembleRecord, unrecordedText } from '../../folder/ensemble-record.ts';
import { InitError, reasonOf } from '../../folder/init-error.ts';
import type { InitFolder } from '../../folder/init-folder.ts';
import { type Member, superuser } from '../../folder/manifest.ts';
import { publishFolder, updateFolder } from '../../folder/update-folder.ts';
import { withSession } from '../../folder/with-session.ts';
import { Target } from '../../lookup/target.ts';

/** The requests that a change of the members sends to the ensemble. */
export interface RunningEnsemble {
  /** The committed configuration. */
  config(): Promise<QuorumConfig>;
  /** The members that serve in the role that `config` gives them, and keep up with the leader. */
  serving(config: QuorumConfig): Promise<ReadonlySet<number>>;
  /** See `updateFolder` and `publishFolder`. */
  updateFolder(): Promise<void>;
  publishFolder(): Promise<void>;
  /** @param leaving the member that it removes @throws ZooKeeperError */
  reconfig(change: Reconfiguration, leaving?: number): Promise<void>;
}

/** Asks the members of a folder as the superuser. @param change gets the updates of the folder */
export function runningEnsemble(folder: InitFolder, change: Change): RunningEnsemble {
  const withRecord = async <T>(action: (record: EnsembleRecord) => Promise<T>): Promise<T> => {
    const { members } = await folder.readManifest();
    const server = folder.use.server ?? addressesOf(members, superuser).server;
    const attempt = () => EnsembleRecord.use(server, folder.connectOptions(), action);
    // A member closes its connections when a reconfiguration removes it or changes its role.
    const repeat = (error: unknown) => {
      if (error instanceof InitError) throw error;
      return attempt();
    };
    return attempt()
      .catch(repeat)
      .catch(repeat)
      .catch((error: unknown) => {
        if (error instanceof InitError) throw error;
        throw new Error(
          `Cannot read the members from the ensemble: ${unrecordedText(error)}.\nCheck that ${folder.path} is the folder of this ensemble, and that \`meerkat status\` shows a leader`,
        );
      });
  };
  return {
    config: () => withRecord((record) => record.config()),
    updateFolder: () => withRecord((record) => updateFolder(folder, record, change)),
    publishFolder: () => withRecord((record) => publishFolder(folder, record, change)),
    async serving(config) {
      const manifest = await folder.readManifest();
      const members = await (manifest.members[0]?.adopted
        ? askEach(folder, manifest.members)
        : askAny(folder, adminUrlsOf(folder, manifest.members)));
      const serving = members.filter((member) => member.voter === isVoter(config, +member.id));
      return new Set(serving.filter(keepsUp).map(({ id }) => Number(id)));
    },
    async reconfig(request, leaving) {
      // A member that leaves could not close the session, which would then be reported as expired.
      const { members } = await folder.readManifest();
      const staying = members.filter(({ id }) => id !== leaving);
      const server = folder.use.server ?? addressesOf(staying, superuser).server;
      await withSession(server, folder.connectOptions(), async (zk) => {
        try {
          await zk.reconfig(request);
        } finally {
          await awaitReconnection(zk);
        }
      }).catch((error: unknown) => {
        if (!(error instanceof ZooKeeperError && error.code === ErrorCode.reconfigDisabled))
          throw error;
        throw new Error(
          `Cannot change the members: they lack reconfigEnabled=true. Add it to each zoo.cfg in ${folder.path}, and run meerkat set-up on each machine, which restarts one at a time. If they have skipACL=yes, remove that too, or every client could change the members`,
        );
      });
    },
  };
}

function adminUrlsOf(folder: InitFolder, members: readonly Member[]): string[] {
  const urls = folder.use.url ?? addressesOf(members, superuser).adminUrl;
  return urls.split(',').flatMap((url) => adminOrigin(url, 'https') ?? []);
}

type MemberState = Pick<ClusterMember, 'id' | 'voter' | 'state' | 'lagTransactions'>;

/** The admin ports of an adopted ensemble may be closed, and its members may run ZooKeeper. */
async function askEach(folder: InitFolder, members: readonly Member[]): Promise<MemberState[]> {
  const dial = await new Target({
    clientConfiguration:
      folder.use.clientConfiguration ?? folder.user(superuser, 'client.properties'),
  }).dial();
  const reports = await Promise.all(
    members.map(async ({ id, host, clientPort: port }) => {
      const text = await askWord(dial({ host, port }), 'srvr').catch(() => '');
      return { id: `${id}`, ...parseSrvr(text) };
    }),
  );
  const newest = reports.find(({ state }) => state === 'leader')?.zxid ?? 0;
  return reports.map(({ id, state, zxid }) => {
    // Until the first transaction of an epoch, an observer has a zxid of an earlier one.
    const lagTransactions = Math.min(newest - (zxid ?? 0), counterOf(asZxid(newest)));
    return { id, state, voter: state !== 'observer', lagTransactions };
  });
}

/** The first answer of a member that serves. The others may have an outdated list. */
async function askAny(folder: InitFolder, urls: readonly string[]): Promise<MemberState[]> {
  const rest = new AbortController();
  const ask = async (url: string): Promise<MemberState[]> => {
    const client = new AdminClient({ urls: [url], tls: folder.superuserTls, signal: rest.signal });
    const cluster = await client.get('/cluster', Cluster, { fresh: true });
    if (cluster.members.some((member) => member.self && keepsUp(member))) return cluster.members;
    throw new Error(`${url} does not serve.`);
  };
  try {
    return await Promise.any(urls.map(ask));
  } catch (error) {
    throw new Error(
      `Cannot tell which members serve. ${reasonOf(error)} Check \`meerkat status\`, and that this machine reaches the admin ports`,
    );
  } finally {
    rest.abort();
  }
}

function keepsUp({ voter, state, lagTransactions }: MemberState): boolean {
  if (voter) return state === 'leader' || state === 'follower';
  return state === 'observer' && (lagTransactions ?? 0) <= memberChangeLimits.lagTransactionsMax;
}

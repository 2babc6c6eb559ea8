import { Cluster, type ClusterMember } from '@meerkat/api';
import type { Reconfiguration, ZooKeeper } from '@meerkat/client';
import { isVoter, parseQuorumConfig, type QuorumConfig } from '@meerkat/engine';
import { memberChangeLimits } from '../base/limits.ts';
import { addressesOf } from '../init/client-properties.ts';
import { reasonOf } from '../init/init-error.ts';
import type { InitFolder } from '../init/init-folder.ts';
import { superuser } from '../init/manifest.ts';
import { asSuperuser } from '../init/root-acl.ts';
import { AdminClient } from '../status/admin-client.ts';

/** The requests that a change of the members sends to the ensemble. */
export interface RunningEnsemble {
  /** The committed configuration. */
  config(): Promise<QuorumConfig>;
  /** The members that serve in the role that `config` gives them, and keep up with the leader. */
  serving(config: QuorumConfig): Promise<ReadonlySet<number>>;
  /** @throws ZooKeeperError */
  reconfig(change: Reconfiguration): Promise<void>;
}

/** Asks the members of a folder as the superuser. */
export function runningEnsemble(folder: InitFolder): RunningEnsemble {
  const addresses = async () => addressesOf((await folder.readManifest()).members, superuser);
  return {
    async config() {
      const { server } = await addresses();
      // A member closes its connections when a reconfiguration removes it or changes its role.
      return asSuperuser(folder, server, (zk) => readConfig(zk).catch(() => readConfig(zk))).catch(
        (error: unknown) => {
          throw new Error(
            `Cannot read the members from the ensemble: ${reasonOf(error)}\nA change needs a quorum. Start the members, or see docs/recovery.md#a-majority-has-lost-its-disks`,
          );
        },
      );
    },
    async serving(config) {
      const { members } = await askAny(folder, (await addresses()).adminUrl.split(','));
      const serving = members.filter((member) => member.voter === isVoter(config, +member.id));
      return new Set(serving.filter(keepsUp).map(({ id }) => Number(id)));
    },
    async reconfig(change) {
      // A member that leaves could not close the session, which would then be reported as expired.
      const { members } = await folder.readManifest();
      const staying = members.filter(({ id }) => ![change.leaving].flat().includes(`${id}`));
      await asSuperuser(folder, addressesOf(staying, superuser).server, (zk) =>
        zk.reconfig(change),
      );
    },
  };
}

async function readConfig(zk: ZooKeeper): Promise<QuorumConfig> {
  await zk.sync('/zookeeper/config');
  return parseQuorumConfig(Buffer.from((await zk.getConfig()).data ?? []).toString());
}

/** The first answer of a member that serves. The others may have an outdated list. */
async function askAny(folder: InitFolder, urls: readonly string[]): Promise<Cluster> {
  const rest = new AbortController();
  const ask = async (url: string): Promise<Cluster> => {
    const client = new AdminClient({ urls: [url], tls: folder.superuserTls, signal: rest.signal });
    const cluster = await client.get('/cluster', Cluster, { fresh: true });
    if (cluster.members.some((member) => member.self && keepsUp(member))) return cluster;
    throw new Error(`${url} does not serve.`);
  };
  try {
    return await Promise.any(urls.map(ask));
  } catch (error) {
    throw new Error(
      `Cannot tell which members serve. ${reasonOf(error)} Check meerkat status, and that this machine reaches the admin ports`,
    );
  } finally {
    rest.abort();
  }
}

function keepsUp({ voter, state, lagTransactions }: ClusterMember): boolean {
  if (voter) return state === 'leader' || state === 'follower';
  return state === 'observer' && (lagTransactions ?? 0) <= memberChangeLimits.lagTransactionsMax;
}

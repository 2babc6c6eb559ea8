import { cpSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { Ensemble } from '../support/ensemble.ts';
import { hasPeer } from '../support/peers.ts';
import {
  type Config,
  parseConfig,
  type ServerOptions,
  ServerProcess,
} from '../support/server-process.ts';
import { SlowDisk } from '../support/slow-disk.ts';
import {
  clients,
  type MemberAddress,
  type MembersNetwork,
  unusedPlace,
  type WayState,
} from './members-network.ts';
import { NamespaceNetwork } from './namespace-network.ts';
import { PortNetwork } from './port-network.ts';
import { SmallDisk } from './small-disk.ts';

/** The members' `tickTime`, ms. */
export const tickTimeMs = 500;
/** The configuration of all members, without their addresses. */
const config: Config = {
  tickTime: tickTimeMs,
  syncLimit: 6,
  preAllocSize: 64,
  // Frequent snapshots and logs, so that faults affect them. They are kept until they have been
  // read.
  snapCount: 500,
  'autopurge.purgeInterval': '1s',
  'autopurge.snapRetainCount': 30,
  extendedTypesEnabled: 'true',
  // Has an effect only with three members.
  earlyCommits: 'true',
  // Znodes are not deleted by the server, so that every change in the history has a request.
  'znode.container.checkIntervalMs': 1_000_000_000,
  // The default: the admin server runs where its port is free.
  'admin.enableServer': undefined,
};

/**
 * Members in separate processes, with a network that can be partitioned and disks that can be full.
 */
export class ChaosEnsemble extends Ensemble {
  readonly network: MembersNetwork;
  readonly #folder: string;
  /** Disks by member; empty when the machine does not support them. */
  readonly disks: ReadonlyMap<number, SmallDisk>;
  /** The delays of the members' syncs; empty without gcc. */
  readonly slowDisks: ReadonlyMap<number, SlowDisk>;
  /** Members that may have exited because their disk was full. */
  readonly hadFullDisk = new Set<number>();

  /**
   * @param folder where the members' folders are made
   * @param wantsPorts takes ports even where namespaces can be had
   */
  static async open(folder: string, count: number, wantsPorts: boolean): Promise<ChaosEnsemble> {
    const ids = Array.from({ length: count }, (_, index) => index + 1);
    const inNamespaces = wantsPorts ? 'that was asked for' : NamespaceNetwork.open(ids);
    const network =
      typeof inNamespaces === 'string' ? await PortNetwork.open(ids, inNamespaces) : inNamespaces;
    const disks = new Map<number, SmallDisk>();
    const slowDisks = new Map(hasPeer('gcc') ? ids.map((id) => [id, new SlowDisk('all')]) : []);
    const members = ids.map((id) => {
      const directory = join(folder, String(id));
      mkdirSync(join(directory, 'data'), { recursive: true });
      const disk = SmallDisk.mount(join(directory, 'data'));
      if (disk !== null) disks.set(id, disk);
      return createMember(id, directory, network.addressOf(id), slowDisks.get(id)?.of(id)(id));
    });
    return new ChaosEnsemble(members, network, disks, slowDisks, folder);
  }

  private constructor(
    members: readonly ServerProcess[],
    network: MembersNetwork,
    disks: ReadonlyMap<number, SmallDisk>,
    slowDisks: ReadonlyMap<number, SlowDisk>,
    folder: string,
  ) {
    super(members);
    this.network = network;
    this.#folder = folder;
    this.disks = disks;
    this.slowDisks = slowDisks;
  }

  get ids(): readonly number[] {
    return this.members.map(({ id }) => id);
  }

  /** A server with an empty disk and the id of a member, on a machine of its own. */
  serverWithDuplicateId(id: number): ServerProcess {
    const directory = mkdtempSync(join(this.#folder, 'duplicate-id-'));
    const { servers, ...address } = this.network.addressOf(unusedPlace);
    const lines = servers.map((line) => {
      const own = this.network.addressOf(id).host;
      return line.startsWith(`server.${id}=`) ? line.replace(own, address.host) : line;
    });
    return createMember(id, directory, { ...address, servers: lines });
  }

  /** Blocks the network between two groups of members. */
  part(one: readonly number[], other: readonly number[], state: WayState): void {
    const pairs = one.flatMap((a) => other.filter((b) => b !== a).map((b) => [a, b] as const));
    this.network.setWays([...pairs, ...pairs.map(([a, b]) => [b, a] as const)], state);
  }

  /** Blocks the network between the clients and some members. */
  partClients(ids: readonly number[], state: WayState): void {
    this.part([clients], ids, state);
  }

  /** Unblocks the network, and gives all disks their space and speed. */
  heal(): void {
    this.network.heal();
    for (const disk of this.disks.values()) disk.free();
    for (const disk of this.slowDisks.values()) disk.delay(0);
  }

  /** Copies the data, since the disks are removed with the ensemble. */
  keepDisks(): void {
    for (const { id, dataDirectory, directory } of this.members) {
      if (!this.disks.has(id)) continue;
      cpSync(dataDirectory, join(directory, 'data-at-the-end'), {
        recursive: true,
        // The socket of the directory lock cannot be copied.
        filter: (path) => !path.endsWith('filler') && !path.includes('meerkat.lock'),
      });
    }
  }

  /** Stops all processes and removes the network and the disks. */
  async end(): Promise<void> {
    await this.kill();
    this.network.close();
    for (const disk of this.disks.values()) disk.unmount();
  }
}

function createMember(
  id: number,
  directory: string,
  address: MemberAddress,
  options?: ServerOptions,
): ServerProcess {
  const { clientPort, servers, ...place } = address;
  const all = { ...config, ...parseConfig(servers) };
  return new ServerProcess(clientPort, {
    target: 'meerkat',
    id,
    directory,
    config: all,
    ...place,
    ...options,
  });
}

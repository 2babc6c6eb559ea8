import { chainFile, listLogs, listSnapshots, readChainFile } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand, pick, type SeededRandom, type SimulatedDisk } from '@meerkat/world';
import { durableEnd } from '../checkers/durable-end.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/**
 * Crashes members, and deletes, empties or moves one of their logs or snapshots. A quorum keeps its
 * files. A member that starts without a committed transaction that it may have acknowledged has to
 * distrust its files.
 */
export class LostFiles {
  readonly counts: Map<string, number> = new Map();
  readonly #random: SeededRandom;
  readonly #world: EnsembleWorld;
  readonly #percent: number;
  /** By member: the last zxid that it has called durable before a loss, until it starts again. */
  readonly #losses = new Map<EnsembleMember, Loss>();

  constructor(random: SeededRandom, world: EnsembleWorld) {
    this.#random = random;
    this.#world = world;
    // ZooKeeper serves whatever its files have, and its members vote for such a history.
    const hasJava = world.members.some(({ isJava }) => isJava);
    this.#percent = !hasJava && random.percent(50) ? 30 : 0;
  }

  /** Now and then, takes a file away. */
  act(): void {
    const [random, world] = [this.#random, this.#world];
    if (!random.percent(this.#percent)) return;
    const member = pick(random, world.members);
    if (member.isDamaged) return;
    this.lose(member, (files) => pick(random, random.percent(30) ? files.slice(-1) : files));
  }

  /** Crashes a running member, and takes a file. `choose` gets its snapshots, then its logs. */
  lose(member: EnsembleMember, choose: (paths: readonly string[]) => string): void {
    const durableZxid = member.replica?.member?.context.durableZxid;
    if (durableZxid === undefined) return;
    this.#world.loseDisk(member, ({ disk, logDirectory, snapshotDirectory }) => {
      const files = [...listSnapshots(disk, snapshotDirectory), ...listLogs(disk, logDirectory)];
      if (files.length === 0) return;
      const path = choose(files.map((file) => file.path));
      const [name, lose] = pick(this.#random, Object.entries(fileLosses));
      const endZxid = Math.min(durableZxid, durableEnd(member, undefined).zxid);
      this.#losses.set(member, { disk, endZxid, chain: chainOf(member) });
      this.#world.logEvent(`${name} of ${member.id}: ${path}`);
      this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
      lose(member, path);
    });
  }

  /**
   * Notes whether another fault has taken lines from the chain of a member that is about to start.
   * The start itself notices a chain that it cannot read at all.
   */
  beforeStart(member: EnsembleMember): void {
    const loss = this.#losses.get(member);
    if (loss === undefined || loss.chain === chainOf(member)) return;
    const readSmallFile = (path: string): Uint8Array | null =>
      member.disk.durableContent(path) ?? null;
    if (readChainFile({ readSmallFile }, member.logDirectory)?.chain) loss.isChainDamaged = true;
  }

  /** @throws Violation if a member that has just started trusts incomplete files */
  onStarted(member: EnsembleMember): void {
    const storage = member.replica?.member?.context.storage;
    const loss = this.#losses.get(member);
    // A start that fails on its disk has not judged the files.
    if (storage === undefined || storage.directories === null || loss === undefined) return;
    this.#losses.delete(member);
    const [{ disk, endZxid }, { historyZxid }] = [loss, member];
    // A later fault may have replaced the disk, or an operator may have discarded its data.
    const isEmpty = member.replica?.member?.context.epochs.currentEpoch === 0;
    // The zxid 0 is that of the empty tree, and no transaction.
    if (member.disk !== disk || isEmpty || endZxid === 0 || !this.#world.agreed.has(endZxid))
      return;
    const isAllowed = (): boolean =>
      loss.isChainDamaged === true && this.#world.allowances.allow('damaged-chain');
    demand(
      storage.isDistrusted || historyZxid >= endZxid || isAllowed(),
      'a member notices a lost file',
      () => {
        return `${member.id} trusts files that end at ${formatZxid(historyZxid)}, and had ${formatZxid(endZxid)}`;
      },
    );
  }
}

interface Loss {
  readonly disk: SimulatedDisk;
  readonly endZxid: number;
  readonly chain: string;
  isChainDamaged?: true;
}

function chainOf({ disk, logDirectory }: EnsembleMember): string {
  return disk.durableContent(`${logDirectory}/${chainFile}`)?.join() ?? '';
}

/** The ways in which another program takes a file away. */
export const fileLosses: Readonly<Record<string, (member: EnsembleMember, path: string) => void>> =
  {
    'deleted file': ({ disk }, path) => disk.remove(path),
    'emptied file': ({ disk }, path) => disk.place(path, new Uint8Array(0)),
    'moved file': ({ disk, config }, path) => disk.rename(path, `${config.dataDir}/moved`),
  };

import { listLogs } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { demand, pick, SeededRandom } from '@meerkat/world';
import { durableEnd } from '../checkers/durable-end.ts';
import { type EnsembleReport, EnsembleSimulation } from '../ensemble/ensemble-simulation.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { filesOf } from './file-steps.ts';

/**
 * Adds deleted, emptied and moved logs and snapshots to the faults of an ensemble's seed. A quorum
 * keeps its files. A member that starts without a committed transaction that it had has to distrust
 * its files.
 */
export class FileFaultSimulation extends EnsembleSimulation {
  readonly #counts = new Map<string, number>();
  readonly #random: SeededRandom;
  /** By member: where its files ended before a loss, until it starts again. */
  readonly #endZxids = new Map<EnsembleMember, number>();

  /** @param overrides settings that are not drawn */
  constructor(seed: number, overrides: Partial<EnsembleSettings> = {}) {
    // ZooKeeper serves whatever its files have.
    super(seed, { javaIds: [], ...overrides });
    this.#random = new SeededRandom(seed + fileSeed);
  }

  override run(): EnsembleReport {
    const report = super.run();
    return { ...report, faults: new Map([...report.faults, ...this.#counts]) };
  }

  override start(member: EnsembleMember): void {
    super.start(member);
    const storage = member.replica?.member?.context.storage;
    const endZxid = this.#endZxids.get(member);
    if (storage === undefined || endZxid === undefined) return;
    this.#endZxids.delete(member);
    if (storage.isDistrusted || member.historyZxid >= endZxid || !this.agreed.has(endZxid)) return;
    demand(this.allowances.allow('lost-newest-log'), 'a member notices a lost log', () => {
      return `${member.id} trusts files that end at ${formatZxid(member.historyZxid)}, and had ${formatZxid(endZxid)}`;
    });
    // Its vote could lose the transaction. With an empty disk, the seed can go on.
    this.damageDisk(member, () => member.wipe());
  }

  protected override *storm(): Generator<number> {
    for (const ms of super.storm()) {
      yield ms;
      if (this.#random.percent(30)) this.inject(() => this.#loseFile());
    }
  }

  #loseFile(): void {
    const random = this.#random;
    const member = pick(random, this.members);
    if (member.isDamaged || filesOf(member).length === 0) return;
    this.loseDisk(member, ({ disk, logDirectory }) => {
      const newestLog = random.percent(30) ? listLogs(disk, logDirectory).at(-1) : undefined;
      const files = filesOf(member);
      if (files.length === 0) return;
      const path = newestLog?.path ?? pick(random, files);
      const [name, lose] = pick(random, Object.entries(losses));
      this.#endZxids.set(member, durableEnd(member, undefined).zxid);
      this.logEvent(`${name} of ${member.id}: ${path}`);
      this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
      lose(member, path);
    });
  }
}

const losses: Readonly<Record<string, (member: EnsembleMember, path: string) => void>> = {
  'deleted file': ({ disk }, path) => disk.remove(path),
  'emptied file': ({ disk }, path) => disk.place(path, new Uint8Array(0)),
  'moved file': ({ disk, config }, path) => disk.rename(path, `${config.dataDir}/moved`),
};

/** The losses have a random sequence of their own. */
const fileSeed = 73_000_003;

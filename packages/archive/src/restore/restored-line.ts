import { makeZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { SourceFile } from '../source/source.ts';
import { field, type Shape } from '../store/documents.ts';
import type { Line } from '../store/line.ts';
import { lineSource, type Stage } from '../store/line-source.ts';
import type { Repository } from '../store/repository.ts';
import type { RestorePlan } from './plan-restore.ts';

/**
 * The line that a restore begins. It passes the snapshot to the other members, and counts them.
 * Besides the objects of every line, it has `restore/facts.json` and `restore/ready/<id>.json`.
 */
export class RestoredLine {
  /** The argument of `--as`. */
  readonly name: string;
  readonly facts: RestoreFacts;
  readonly #line: Line;

  private constructor(line: Line, facts: RestoreFacts) {
    this.name = line.origin.name ?? '';
    this.facts = facts;
    this.#line = line;
  }

  /**
   * Stores a restore. The line counts from its last object on, so a failure changes nothing.
   *
   * @param replacesRunning see `LineOrigin`
   */
  static async begin(
    repository: Repository,
    plan: RestorePlan,
    createdMs: number,
    replacesRunning = false,
  ): Promise<RestoredLine> {
    const { epoch, members, digest, lastTimeMs, lastZxid } = plan;
    const ensembleName = (await repository.currentLine())?.origin.ensembleName ?? null;
    const origin = { name: `r${epoch}`, ensembleName, members, createdMs };
    const line = await repository.beginLine({
      reason: 'restore',
      ...origin,
      ...(replacesRunning && { replacesRunning }),
    });
    const facts = {
      epoch,
      targetZxid: plan.target.zxid,
      exact: plan.raised === null,
      lastTimeMs,
      lastZxid,
    };
    await line.objects.putDocument(factsKey(line), facts);
    const zxid = makeZxid(epoch, 0);
    const manifest = { zxid, coveredZxid: zxid, digest, drilled: true, createdMs };
    await line.beginRange(1, await line.addFullBackup(manifest, plan.snapshot(), plan.sizeBytes));
    return new RestoredLine(line, facts);
  }

  /** Returns the newest line of a store if a restore has begun it; otherwise null. */
  static async newest(repository: Repository): Promise<RestoredLine | null> {
    const line = await repository.currentLine();
    return line && RestoredLine.of(line);
  }

  /** Returns the first member that has offered to begin the restore that follows a line. */
  static async claim(line: Line, serverId: number): Promise<number> {
    await line.objects.putDocument(claimKey(line), { serverId });
    return claimant(line);
  }

  /**
   * Like `claim`, for a store in which simultaneous puts replace each other. Each member notes when
   * its offer begins and ends. A later offer finds the key, so the claim is final when all offers
   * have ended. Until then, the result is another member whose offer is open.
   */
  static async claimWithoutConditions(line: Line, serverId: number): Promise<number> {
    const { objects, prefix } = line;
    const folder = `${prefix}restore/offers/`;
    for (const key of [`${folder}${serverId}.begun.json`, claimKey(line)])
      await objects.putDocument(key, { serverId });
    await objects.putDocument(`${folder}${serverId}.ended.json`, { serverId });
    const open = new Set<number>();
    for await (const key of objects.store.list(folder)) {
      const id = Number.parseInt(key.slice(folder.length), 10);
      if (key.endsWith('.begun.json')) open.add(id);
      else open.delete(id);
    }
    return [...open][0] ?? claimant(line);
  }

  /** Returns null unless a restore has begun the line. */
  static async of(line: Line): Promise<RestoredLine | null> {
    if (line.origin.reason !== 'restore') return null;
    return new RestoredLine(line, await line.objects.document(factsKey(line), factsShape));
  }

  /** @throws ArchiveError when the snapshot was pruned */
  async snapshot(stage: Stage): Promise<SourceFile> {
    const [first] = await (await lineSource(this.#line, stage)).snapshots();
    if (first?.zxid === makeZxid(this.facts.epoch, 0)) return first;
    throw new ArchiveError(
      `The store no longer has the snapshot of ${this.name}. Restore with --at.`,
    );
  }

  /** Records that a member has the snapshot, and returns all members that have it. */
  async addReady(serverId: number): Promise<number[]> {
    const { objects, prefix } = this.#line;
    await objects.putDocument(`${prefix}restore/ready/${serverId}.json`, { serverId });
    return this.ready();
  }

  /** Returns the members that have the snapshot. */
  async ready(): Promise<number[]> {
    const { objects, prefix } = this.#line;
    const folder = `${prefix}restore/ready/`;
    const ids: number[] = [];
    for await (const key of objects.store.list(folder)) {
      ids.push(Number.parseInt(key.slice(folder.length), 10));
    }
    return ids;
  }
}

/** The facts against which further members check their own files and clocks. */
export interface RestoreFacts extends Pick<RestorePlan, 'epoch' | 'lastTimeMs'> {
  readonly targetZxid: Zxid;
  readonly exact: boolean;
  /** Absent in the restores of 0.7.0. */
  readonly lastZxid?: number;
}

const factsShape: Shape<RestoreFacts> = {
  epoch: field.natural,
  lastTimeMs: field.natural,
  lastZxid: field.optional(field.natural),
  targetZxid: field.natural,
  exact: field.flag,
};

function factsKey({ prefix }: Line): string {
  return `${prefix}restore/facts.json`;
}

function claimKey({ prefix }: Line): string {
  return `${prefix}restore/next.json`;
}

async function claimant(line: Line): Promise<number> {
  const shape = { serverId: field.natural };
  return (await line.objects.document<{ serverId: number }>(claimKey(line), shape)).serverId;
}

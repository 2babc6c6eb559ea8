import type { PeerFabric, SeededRandom } from '@meerkat/world';
import type { EndOfLife, EnsembleMember } from '../members/ensemble-member.ts';

/** Injects a fault. Returns false if there was no target. */
export type Fault = (host: FaultHost, random: SeededRandom, isOver: () => boolean) => boolean;

/** A client process as a target of faults. */
export interface FaultyClient {
  readonly name: string;
  readonly host: string;
  /** Kills the process without closing its session. */
  crash(): void;
  /** Pauses the process. */
  pause(ms: number): void;
  /** Ends a pause early. */
  resume(): void;
}

/** The simulation that faults are applied to. */
export interface FaultHost {
  readonly members: readonly EnsembleMember[];
  readonly clients: readonly FaultyClient[];
  readonly fabric: PeerFabric;
  readonly tickTimeMs: number;
  after(ms: number, action: () => void): void;
  logEvent(text: string): void;
  /** Crashes a member. It is started again later. */
  crash(member: EnsembleMember, how: EndOfLife): void;
  /**
   * Crashes a member and damages its data. Returns false, without effect, if too few others have
   * theirs.
   */
  loseDisk(member: EnsembleMember, damage: (member: EnsembleMember) => void): boolean;
  /** For a while clients write, sync and read shared znodes, many times a second. */
  rush?(ms: number): void;
  /** Starts a member that is down within a few moments, if it should run. */
  restart?(member: EnsembleMember): void;
  /** Stops a member gracefully. */
  stop(member: EnsembleMember): void;
}

/** A member that is up, undefined when none is. */
export function anyUp(host: FaultHost, random: SeededRandom): EnsembleMember | undefined {
  const up = host.members.filter(({ isUp }) => isUp);
  return up[random.below(Math.max(1, up.length))];
}

/** The names of all hosts. */
export function allHosts({ members, clients }: FaultHost): string[] {
  return [...members, ...clients].map(({ host }) => host);
}

/** Blocks or unblocks all traffic between two sides. */
export function setBlocked(
  { fabric }: Pick<FaultHost, 'fabric'>,
  left: readonly string[],
  right: readonly string[],
  isBlocked: boolean,
): void {
  for (const a of left) {
    for (const b of right) {
      fabric.setBlocked(a, b, isBlocked);
      fabric.setBlocked(b, a, isBlocked);
    }
  }
}

/** Heals most faults after a while. The rest last until all faults end. */
export function healLater(
  host: FaultHost,
  random: SeededRandom,
  isOver: () => boolean,
  mend: () => void,
): void {
  if (random.percent(15)) return;
  host.after(random.below(12 * host.tickTimeMs), () => {
    if (!isOver()) mend();
  });
}

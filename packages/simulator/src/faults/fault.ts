import type { EndOfLife, EnsembleMember } from '../members/ensemble-member.ts';
import type { SeededRandom } from '../world/seeded-random.ts';
import type { PeerFabric } from '../world/simulated-peer-network.ts';

/** Does something to the ensemble; false when there was nothing to do it to. */
export type Fault = (host: FaultHost, random: SeededRandom, isOver: () => boolean) => boolean;

/** The process of a client, as far as faults know it. */
export interface FaultyClient {
  readonly name: string;
  readonly host: string;
  /** The process is gone, without a word. */
  crash(): void;
  /** The process stands still. */
  standStill(ms: number): void;
  /** The process goes on before its time. */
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
   * Ends a member's life and takes its data, if enough others keep theirs. False: it would be too
   * much.
   */
  loseDisk(member: EnsembleMember, damage: (member: EnsembleMember) => void): boolean;
  /** For a while clients write, sync and read what they all know, many times a second. */
  rush?(ms: number): void;
  /** Stops a member in good order. */
  stop(member: EnsembleMember): void;
}

/** A member that is up, undefined when none is. */
export function anyUp(host: FaultHost, random: SeededRandom): EnsembleMember | undefined {
  const up = host.members.filter(({ isUp }) => isUp);
  return up[random.below(Math.max(1, up.length))];
}

/** Everybody's name in the network. */
export function allHosts({ members, clients }: FaultHost): string[] {
  return [...members, ...clients].map(({ host }) => host);
}

/** Blocks, or frees, everything between two sides. */
export function setBlocked(
  { fabric }: FaultHost,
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

/** Most of what breaks is mended after a while; the rest stays until everything is. */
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

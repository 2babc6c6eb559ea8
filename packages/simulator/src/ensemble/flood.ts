import { demand } from '@meerkat/world';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { ModelRead } from '../model/model-reads.ts';
import type { EnsembleWorld } from './ensemble-world.ts';

/**
 * Lets a heavy client flood a member beside a light one, while a quota of work takes half a
 * millisecond (`docs/reference/limits.md`, "Fair service"). Call it while the other clients are
 * idle.
 *
 * @throws Violation when the heavy client gets more than its quotas, or the light one has to wait
 */
export function checkFlood(
  world: EnsembleWorld,
  member: EnsembleMember,
  clients: { readonly heavy: SimulatedClient; readonly light: SimulatedClient },
): void {
  const { quotaUnits } = member.config.limits;
  // A flood of the default quota has 100,000 requests. `fair-service.test.ts` covers that one.
  if (quotaUnits === 0 || quotaUnits > quotaUnitsMax) return;
  // `request_throttle_max_requests` asks for one queue for all clients.
  if (world.settings.requestsInProcessMax > 0) return;
  const { heavy, light } = clients;
  connect(world, member, [heavy, light]);
  const { connection } = heavy;
  const { unitMs } = member;
  member.unitMs = quotaMs / quotaUnits;
  world.logEvent(`${heavy.name} floods ${member.id}`);
  probe(world, light);
  const count = floodQuotas * quotaUnits;
  heavy.submit(Array.from({ length: count }, () => read));
  // Linearizable reads are taken in at the rate of the quota, and answered round by round.
  let firstMs = world.settings.linearizableReads ? world.nowMs() : Number.POSITIVE_INFINITY;
  const notice = (): void => {
    if (heavy.underWay < count) firstMs = Math.min(firstMs, world.nowMs());
  };
  // An epoch may be used up meanwhile, which ends or holds the connections.
  const isUndisturbed = (): boolean => connection?.isOver === false && light.isConnected;
  while (heavy.underWay > 0 && isUndisturbed()) {
    const sentMs = world.nowMs();
    const waitedMs = probe(world, light, notice);
    const needed = world.settings.linearizableReads ? world.members : [member];
    const pausedMs = needed.reduce((sum, each) => sum + each.timePausedMs(sentMs), 0);
    const wasHeld = member.roleSinceMs > sentMs;
    if (isUndisturbed() && !wasHeld) checkLatency(world, member, waitedMs - pausedMs);
    for (let ms = 0; ms < probeGapMs && heavy.underWay > 0; ms++) {
      world.runFor(1);
      notice();
    }
  }
  member.unitMs = unitMs;
  const tookMs = world.nowMs() - firstMs;
  const leastMs = floodQuotas - freeQuotas - world.settings.latencyMs[1];
  demand(tookMs >= leastMs || !isUndisturbed(), 'a heavy client gets a quota per ms', () => {
    return `${heavy.name} got ${floodQuotas} quotas from ${member.id} in ${tookMs} ms`;
  });
}

function connect(
  world: EnsembleWorld,
  { host, clientPort }: EnsembleMember,
  clients: readonly SimulatedClient[],
): void {
  const sessionTimeoutMs = 10 * world.tickTimeMs;
  const isConnected = (): boolean => {
    for (const client of clients.filter((each) => each.isIdle || !opened.has(each))) {
      client.open({ sessionTimeoutMs, credentials: null, servers: `${host}:${clientPort}` });
      world.sessions.watch(client.record);
      opened.add(client);
    }
    return clients.every((client) => client.isConnected);
  };
  const opened = new Set<SimulatedClient>();
  world.runUntil(isConnected, 60 * world.tickTimeMs, 'a connected majority serves', () => host);
}

/** Sends a read, and returns the time until its answer, ms. */
function probe(world: EnsembleWorld, light: SimulatedClient, onStep = (): void => {}): number {
  const sentMs = world.nowMs();
  light.submit([read]);
  while (light.underWay > 0 && light.isConnected) {
    world.runFor(1);
    onStep();
  }
  return world.nowMs() - sentMs;
}

function checkLatency({ settings }: EnsembleWorld, { id }: EnsembleMember, waitedMs: number): void {
  const [, latencyMs] = settings.latencyMs;
  // A round can pass an observer master, and wait for the sync of a transaction. A linearizable
  // read waits for the round under way, and for its own.
  const roundMs = 6 * latencyMs + 20 * settings.diskLatencyMs;
  const roundsMs = settings.linearizableReads ? 2 * roundMs : 0;
  const boundMs = 2 * latencyMs + 2 * freeQuotas * quotaMs + roundsMs;
  demand(waitedMs <= boundMs, 'a light client does not wait for a heavy one', () => {
    return `a read at ${id} took ${waitedMs} ms, more than ${boundMs}`;
  });
}

/** Costs one unit. */
const read: ModelRead = { kind: 'exists', path: '/flood', watch: false };
const quotaUnitsMax = 8;
const quotaMs = 0.5;
const floodQuotas = 400;
/** The burst that a light client may send, the saved quotas of a heavy one, and a margin. */
const freeQuotas = 80;
/** Keeps a client light under the smallest quota. */
const probeGapMs = 20;

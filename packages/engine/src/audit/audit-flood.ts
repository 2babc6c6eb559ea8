import type { SessionClient } from '../access/sign-in-events.ts';
import { Budget } from '../base/budget.ts';
import { auditLimits } from '../base/limits.ts';

/** The client that causes an event. */
export type AuditedClient = Pick<SessionClient, 'session' | 'authIds'>;

/**
 * Decides which clients wait while the audit log is behind, so that it need not drop events.
 *
 * Each user has a share, so more connections do not make a flood stronger. A client without a
 * certificate or another proved identity counts for its address. Several programs can be one user,
 * so a session that sends little never waits. The accounts end when the log has caught up.
 */
export class AuditFlood {
  /** Whether any client may have to wait. */
  isActive = false;
  readonly #isBehind: () => boolean;
  readonly #nowMs: () => number;
  readonly #users = new Map<string, Budget>();
  readonly #sessions = new Map<AuditedClient['session'], Budget>();

  constructor(isBehind: () => boolean, nowMs: () => number) {
    this.#isBehind = isBehind;
    this.#nowMs = nowMs;
  }

  /** Counts lines of about this size for a client. Call it only while the log is behind. */
  charge(client: AuditedClient, bytes: number): void {
    const { userBytesPerMs, sessionBytesPerMs } = auditLimits;
    const nowMs = this.#nowMs();
    this.isActive = true;
    budgetOf(this.#users, userOf(client)).spend(bytes / userBytesPerMs, nowMs, Infinity);
    budgetOf(this.#sessions, client.session).spend(bytes / sessionBytesPerMs, nowMs, Infinity);
  }

  /** @param inputBytes size of the client's requests that have not run yet */
  mustWait(client: AuditedClient, inputBytes: number): boolean {
    if (!this.isActive) return false;
    if (!this.#isBehind()) {
      this.isActive = false;
      this.#users.clear();
      this.#sessions.clear();
      return false;
    }
    if (!this.#isOverdrawn(this.#users.get(userOf(client)))) return false;
    const isLarge = inputBytes >= auditLimits.largeInputBytes;
    return isLarge || this.#isOverdrawn(this.#sessions.get(client.session));
  }

  #isOverdrawn(budget: Budget | undefined): boolean {
    return budget !== undefined && budget.spend(0, this.#nowMs(), Infinity) > 0;
  }
}

/** The first identity is the address, and every client can make up digest identities. */
function userOf({ authIds }: AuditedClient): string {
  const id = authIds.find(({ scheme }) => !unprovedSchemes.includes(scheme)) ?? authIds[0];
  return `${id?.scheme}:${id?.id}`;
}

function budgetOf<Key>(budgets: Map<Key, Budget>, key: Key): Budget {
  const budget = budgets.get(key) ?? new Budget(auditLimits.burstMs);
  budgets.set(key, budget);
  return budget;
}

const unprovedSchemes: readonly string[] = ['ip', 'digest', 'super'];

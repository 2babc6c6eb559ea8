/** Decides from when on a certificate is *due*: an operator has to renew it. */
import type { Lifetime } from '@meerkat/security/tls';
import type { Expiry } from '../../base/client-stream.ts';
import { isAuthorityOfInit } from '../../base/init-certificates.ts';
import { serverLimits } from '../../base/limits.ts';

/**
 * A certificate is due in the last tenth of its lifetime, when automatic renewals have long been
 * made, and for 30 days at most. Only an operator renews those of `meerkat init`, so they are due
 * for at least a week.
 */
export function dueMsOf(lifetime: Lifetime): number {
  const { dueShare, dueMsMax, manualDueMsMin } = serverLimits.expiry;
  const shareMs = Math.round(dueShare * (lifetime.endMs - lifetime.startMs));
  const periodMs = Math.max(shareMs, isAuthorityOfInit(lifetime.issuer) ? manualDueMsMin : 0);
  return lifetime.endMs - Math.min(periodMs, dueMsMax);
}

/**
 * Returns the expiry for a client that connects now. A connection shows no renewal, and often
 * outlives a short-lived certificate. So such a one counts only if it is already due.
 */
export function clientExpiryOf(lifetime: Lifetime, nowMs: number): Expiry {
  const { startMs, endMs } = lifetime;
  const dueMs = dueMsOf(lifetime);
  const isShort = endMs - startMs <= serverLimits.expiry.shortLifetimeMsMax;
  return {
    endMs,
    dueMs: isShort && !isAuthorityOfInit(lifetime.issuer) && nowMs < dueMs ? null : dueMs,
  };
}

import { tlsLimits } from '../base/limits.ts';

/** The answer to whether a certificate is revoked. */
export type Status =
  | { readonly kind: 'good' }
  | { readonly kind: 'revoked' }
  | { readonly kind: 'unknown'; readonly reason: string };

/** The period in which a revocation list or an OCSP response is current, ms since 1970. */
export interface Period {
  readonly thisUpdateMs: number;
  readonly nextUpdateMs: number;
}

/** A revocation list or an OCSP response cannot be used. */
export class RevocationError extends Error {
  override readonly name: string = 'RevocationError';
}

/** Whether a time is in a period. The authority's clock may differ, and it may publish late. */
export function isCurrent({ thisUpdateMs, nextUpdateMs }: Period, nowMs: number): boolean {
  const { clockSkewMs } = tlsLimits;
  return thisUpdateMs - clockSkewMs <= nowMs && nowMs <= nextUpdateMs + clockSkewMs;
}

/** The status when there is no reliable answer. */
export function unknown(reason: string): Status {
  return { kind: 'unknown', reason };
}

/** Combines the answers of several sources: one is enough, and a revocation always counts. */
export function combine(answers: readonly Status[]): Status {
  return (
    answers.find(({ kind }) => kind === 'revoked') ??
    answers.find(({ kind }) => kind === 'good') ??
    unknown(
      answers.flatMap((answer) => (answer.kind === 'unknown' ? answer.reason : [])).join('; '),
    )
  );
}

import { counted } from '@meerkat/api/text';
import { commandLine, type OptionValues } from '../../../base/command-line.ts';
import type { Expiry } from '../probes/expiries.ts';
import { type Finding, orOk, skipped, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/**
 * Counts the expiries of the last hour by cause. Several members may report the same one.
 *
 * @param connection the options with which another command reaches this ensemble
 */
export function checkSessions(
  expiries: readonly Expiry[] | string,
  nowMs: number,
  connection: OptionValues = {},
): Finding[] {
  if (typeof expiries === 'string')
    return [skipped(expiries, 'See docs/guides/monitoring.md#the-doctor.')];
  let rest = expiries.filter(({ endedAtMs }) => nowMs - endedAtMs <= thresholds.expiriesPeriodMs);
  const findings = causes.flatMap(({ matches, text, remedy }) => {
    const ids = new Set(rest.filter(matches).map(({ id }) => id));
    rest = rest.filter(({ id }) => !ids.has(id));
    const [example] = ids;
    if (example === undefined) return [];
    return warning(
      `${counted(ids.size, 'session')} expired in the last hour ${text}`,
      `${remedy} See \`${commandLine(['sessions', example], connection)}\` and docs/guides/monitoring.md#a-session-has-ended.`,
    );
  });
  return orOk(findings, 'no known expiry in the last hour');
}

/** The first cause for which a member has evidence counts. */
const causes: readonly { matches: (expiry: Expiry) => boolean; text: string; remedy: string }[] = [
  {
    matches: ({ stalledMs, timeoutMs }) => (stalledMs ?? 0) > timeoutMs / 3,
    text: 'after a stall of a member',
    remedy: 'Check its machine for swapping and processor limits.',
  },
  {
    matches: ({ wasConnected }) => wasConnected,
    text: 'while connected but silent',
    remedy: 'Look for pauses of the client, or lost packets.',
  },
  {
    matches: ({ disconnection }) => disconnection?.by === 'client',
    text: 'after the client or the network closed the connection',
    remedy: 'Look for clients that crash, or exit without closing.',
  },
  {
    matches: ({ disconnection }) => disconnection?.by === 'election',
    text: 'after an election',
    remedy: 'Give the clients the addresses of all members.',
  },
  {
    matches: ({ disconnection }) => disconnection?.by === 'member',
    text: 'after a member closed the connection',
    remedy: 'Its log has the reason.',
  },
  { matches: () => true, text: 'on other members', remedy: 'Run the doctor there.' },
];

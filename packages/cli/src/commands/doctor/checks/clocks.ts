import { countText } from '@meerkat/api/text';
import type { SurveyedMember } from '../probes/survey.ts';
import { type Finding, namesOf, orOk, skipped, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/** Compares the clock of each member with that of this machine. */
export function checkClocks(members: readonly SurveyedMember[]): Finding[] {
  const findings: Finding[] = [];
  let worst = { offsetMs: 0, errorMs: 0 };
  for (const { name, clock } of members) {
    if (clock === null) continue;
    const offsetMs = Math.abs(clock.aheadMs);
    if (offsetMs + clock.errorMs > worst.offsetMs + worst.errorMs) worst = { ...clock, offsetMs };
    if (offsetMs - clock.errorMs <= thresholds.clockOffsetMs) continue;
    const amount = `${countText(offsetMs)} ± ${countText(clock.errorMs)} ms`;
    const direction = clock.aheadMs > 0 ? 'ahead of' : 'behind';
    findings.push(warning(`${name} is ${amount} ${direction} this machine`, 'Run NTP on both.'));
  }
  const unknown = members.filter(({ clock }) => clock === null);
  if (unknown.length > 0) {
    findings.push(
      skipped(
        `the time of ${namesOf(unknown)} is unknown`,
        "It needs Meerkat's mntr or a reachable admin server.",
      ),
    );
  }
  return orOk(findings, agreementText(worst));
}

/** A slow answer leaves room for a large offset, but does not show one. */
function agreementText({ offsetMs, errorMs }: { offsetMs: number; errorMs: number }): string {
  const limitMs = thresholds.clockOffsetMs;
  if (offsetMs + errorMs <= limitMs)
    return `all within ${countText(offsetMs + errorMs)} ms of this machine`;
  const amount = `${countText(offsetMs)} ± ${countText(errorMs)} ms`;
  return `no offset over ${limitMs} ms is certain; the worst measurement is ${amount}`;
}

import { countText } from '@meerkat/api/text';
import type { SurveyedMember } from '../probes/survey.ts';
import { type Finding, namesOf, orOk, skipped, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

/** Compares the clock of each member with that of this machine. */
export function checkClocks(members: readonly SurveyedMember[]): Finding[] {
  const findings: Finding[] = [];
  let boundMs = 0;
  for (const { name, clock } of members) {
    if (clock === null) continue;
    const offsetMs = Math.abs(clock.aheadMs);
    boundMs = Math.max(boundMs, offsetMs + clock.errorMs);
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
  return orOk(findings, `all within ${countText(boundMs)} ms of this machine`);
}

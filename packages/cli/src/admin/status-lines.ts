import type { Cluster, ClusterMember } from '@meerkat/api';
import {
  acceptsLossText,
  busyClientText,
  droppedAuditText,
  eventText,
  findingText,
  type HealthFinding,
  healthFindings,
  isServing,
  localWording,
  memberCells,
  memberColumns,
  quotaText,
  summaryText,
} from '@meerkat/api/text';
import { completeCommands } from '../base/command-line.ts';
import { joinBlocks, proseLines } from '../base/terminal/prose.ts';
import type { Tone } from '../base/terminal/style.ts';
import { type Column, type Display, tableLines } from '../base/terminal/table.ts';
import { curatorText } from './curator-text.ts';

/** Returns the health of an ensemble, its members and its last events. */
export function statusLines(cluster: Cluster, display: Display): string[] {
  const wording = localWording('en', cluster.nowMs);
  const events = tableLines(
    [
      { title: 'TIME', cell: ({ timeMs }) => wording.time(timeMs) },
      { title: 'EVENT', cell: (event) => eventText(event, cluster, 'en') },
    ],
    cluster.events.slice(0, shownEvents),
    display,
  );
  const lost = cluster.events.find(({ kind }) => kind === 'leaderLost');
  const reason =
    lost?.reason === undefined || lost.handedOver
      ? []
      : proseLines(
          `${lost.wasAway ? 'Away from the leader' : 'Leader lost'} at ${wording.time(lost.timeMs)} (${lost.reason.code}): ${lost.reason.text}.`,
          display,
        );
  return joinBlocks(overviewLines(cluster, display), events, reason);
}

/**
 * Adds the wait of one member to the view of another, which lacks it if the two are cut off from
 * each other.
 */
export function withWaitOf({ selfId, health }: Cluster, cluster: Cluster): Cluster {
  const wait = health.wait?.text;
  if (wait === undefined || selfId === cluster.selfId) return cluster;
  const waiting = cluster.members.find(({ id }) => id === selfId);
  if (waiting?.wait !== undefined) return cluster;
  // A member that the other one does not list has no row.
  if (waiting === undefined || isServing(waiting.state))
    return {
      ...cluster,
      health: { ...cluster.health, wait: { text: wait, seemsUnlisted: false } },
    };
  const state = waiting.state === 'read-only' ? waiting.state : 'looking';
  const members = cluster.members.map((each) =>
    each === waiting ? ({ ...each, state, wait } as const) : each,
  );
  return { ...cluster, members };
}

/**
 * Returns the health of an ensemble, its backup and certificates, limits that are near, heavy
 * clients, and its members.
 */
export function overviewLines(cluster: Cluster, display: Display): string[] {
  const { level, headline, detail } = summaryText(cluster, 'en');
  const title = cluster.name === null ? headline : `[${cluster.name}] ${headline}`;
  const findings = healthFindings(cluster, 'en').flatMap((each) =>
    proseLines(completeCommands(findingText(each, 'en')), display, findingTone(each)),
  );
  const { backup, heavyClients = [] } = cluster;
  const backupTone = backup && backup.level !== 'ok' ? tones[backup.level] : undefined;
  // One that is near is among the findings.
  const quota = cluster.quotas?.find(({ kind, level }) => kind === 'data' && level === 'ok');
  const loss = acceptsLossText(cluster.members, 'en');
  const hidden = cluster.members.flatMap((each) => (each.isHiddenFromCurator ? each.name : []));
  const curator = hidden.length === 0 ? null : curatorText(hidden).join('. ');
  return joinBlocks(
    [
      ...proseLines(title, display, tones[level]),
      ...proseLines(completeCommands(detail), display),
      ...(backup ? proseLines(completeCommands(backup.explanation), display, backupTone) : []),
      ...(quota ? proseLines(quotaText(quota, 'en'), display) : []),
      ...findings,
      ...heavyClients.flatMap((cost) =>
        proseLines(completeCommands(busyClientText(cost, 'en')), display, 'yellow'),
      ),
      ...[loss, droppedAuditText(cluster.members, 'en'), curator].flatMap((text) =>
        text === null ? [] : proseLines(text, display, tones.warning),
      ),
    ],
    tableLines(memberColumns('en').map(memberColumn), cluster.members, display),
  );
}

function memberColumn(title: string, index: number): Column<ClusterMember> {
  const isNumber = ['Behind', 'Latency', 'Connections', 'Outstanding'].includes(title);
  return {
    title: title.toUpperCase(),
    isNumber,
    isOptional: isNumber || title === 'Version',
    cell(member) {
      const text = memberCells(member, 'en')[index] ?? '';
      const tone = toneOf(member);
      return tone === null ? text : [text, tone];
    },
  };
}

function findingTone({ level, isNote }: HealthFinding): Tone | undefined {
  if (level !== 'ok') return tones[level];
  return isNote === true ? tones.warning : undefined;
}

function toneOf({ state, slow }: ClusterMember): Tone | null {
  if (slow !== null || state === 'unknown') return 'yellow';
  return isServing(state) ? null : 'red';
}

const tones = { ok: 'green', warning: 'yellow', critical: 'red' } as const;
const shownEvents = 5;

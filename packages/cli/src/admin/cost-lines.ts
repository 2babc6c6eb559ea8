import type { Cost, CostList, SubtreeSize } from '@meerkat/api';
import { bytesText, causeText, countText, percentText, unmeasuredText } from '@meerkat/api/text';
import { joinBlocks, proseLines } from '../base/terminal/prose.ts';
import { type Column, type Display, tableLines } from '../base/terminal/table.ts';
import { costGroups } from './options.ts';
import { hiddenLines, rateText } from './session-lines.ts';

/** Returns a table each for the addresses, the users and the subtrees, unless it has no rows. */
export function costLines(list: CostList, display: Display): string[] {
  const tables = costGroups.map((group) => {
    const columns = group === 'subtree' ? subtreeColumns : [...subtreeColumns, ...clientColumns];
    const name: Column<Cost> = { title: group.toUpperCase(), cell: (cost) => cost.name };
    return tableLines([name, ...columns], list[group], display);
  });
  const { unmeasured } = list;
  const note =
    unmeasured.length > 0 ? proseLines(unmeasuredText(unmeasured, 'en'), display, 'dim') : [];
  return joinBlocks(
    ...tables,
    tableLines(sizeColumns, list.largest ?? [], display),
    note,
    hiddenLines(list, display),
  );
}

function optional(title: string, cell: (cost: Cost) => string): Column<Cost> {
  return { title, isNumber: true, isOptional: true, cell };
}

const subtreeColumns: readonly Column<Cost>[] = [
  { title: 'REQ/S', isNumber: true, cell: (cost) => rateText(cost.requestsPerSecond) },
  { title: 'LOAD', isNumber: true, cell: ({ load }) => percentText(load) },
  { title: 'MOSTLY', cell: (cost) => causeText(cost, 'en') },
  optional('TIME', (cost) => percentText(cost.timeMsPerSecond / 1000)),
  optional('BYTES/S', (cost) => bytesText(cost.bytesPerSecond)),
];

const sizeColumns: readonly Column<SubtreeSize>[] = [
  { title: 'LARGEST SUBTREE', cell: ({ path }) => path },
  { title: 'ZNODES', isNumber: true, cell: ({ descendants }) => countText(descendants) },
  { title: 'DATA', isNumber: true, cell: ({ bytes }) => bytesText(bytes) },
];

const clientColumns: readonly Column<Cost>[] = [
  optional('SESSIONS', (cost) => countText(cost.sessions)),
  optional('NEW/S', (cost) => rateText(cost.newSessionsPerSecond)),
  optional('WAITS', (cost) => percentText(cost.waitMsPerSecond / 1000)),
  optional('WATCHES', (cost) => countText(cost.watches)),
  optional('EPHEMERALS', (cost) => countText(cost.ephemerals)),
  optional('UNREAD', (cost) => bytesText(cost.unreadBytes)),
];

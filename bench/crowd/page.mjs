// Writes a summary of the figures of a run into docs/internals/performance.md and the READMEs.
import { writeBlocks } from '../shared/pages.mjs';
import { formatTable, rounded } from '../shared/table.mjs';
import { idleRow, idleStopRow, rows } from './rows.mjs';
import { configurationsOf, titleOf } from './tables.mjs';

/** @import { Figures, Row } from './rows.mjs' */
/** @import { Result } from './runner.mjs' */

/**
 * A row that both systems have run.
 * @typedef {{ title: string, row: Row, own: Figures, java: Figures }} Pair
 */

/** The configuration of the READMEs: plain sessions without a CPU limit. */
const mainTitle = '10,000';

/**
 * Leaves a block as it is if its figures are missing.
 * @param {Result[]} results
 * @param {string} source the command, the date and the machine
 */
export function writePages(results, source) {
  const pairs = pairsOf(results, rows);
  const idle = pairsOf(results, [idleRow, idleStopRow]);
  writeBlocks('docs/internals/performance.md', {
    ...(pairs.length > 0 && { crowd: `${source}\n\n${tableOf(pairs)}` }),
    ...(idle.length > 0 && { 'crowd-idle': `${source}\n\n${tableOf(idle)}` }),
  });
  writeHeadlines(pairs.filter(({ title }) => title === mainTitle));
}

/**
 * @param {Result[]} results
 * @param {readonly Row[]} wanted
 * @returns {Pair[]}
 */
function pairsOf(results, wanted) {
  return configurationsOf(results).flatMap((title) => {
    const equal = results.filter(({ configuration }) => titleOf(configuration) === title);
    return wanted.flatMap((row) => {
      const [own, java] = ['meerkat', 'java'].map(
        (name) => equal.find((one) => one.system === name && row.name in one.rows)?.rows[row.name],
      );
      return own && java ? [{ title, row, own, java }] : [];
    });
  });
}

/** @param {Figures} figures */
function secondsOf({ doneMs = Number.POSITIVE_INFINITY }) {
  return Math.round(doneMs / 100) / 10;
}

/** @param {Pair[]} pairs */
function tableOf(pairs) {
  const lines = pairs.map(({ title, row, own, java }, index) => [
    title === pairs[index - 1]?.title ? '' : title,
    row.title,
    cellOf(own, java),
    cellOf(java, own),
  ]);
  const head = ['Sessions', 'Row', 'Meerkat', 'ZooKeeper'];
  return formatTable(head, lines, head.length);
}

/**
 * @param {Figures} figures
 * @param {Figures} other those of the other system
 */
function cellOf(figures, other) {
  const { lost, lostCurator, disconnects, twoHoldersMs, elections, crashes } = figures;
  const { unanswered = 0, membersUs } = figures;
  const holders = figures.lostHolderTimeoutsMs.length;
  const parts = [
    resultOf(figures),
    membersUs !== undefined && `${rounded(membersUs)} µs each`,
    unanswered > 0 && `${rounded(unanswered)} wait`,
    lost + holders > 0 &&
      `lost ${[lost - lostCurator, lostCurator, holders].map(rounded).join(' + ')}`,
    disconnects > 0 && `disconnected ${rounded(disconnects)}`,
    twoHoldersMs > 0 && `two holders for ${rounded(twoHoldersMs / 1000)} s`,
    elections > other.elections && `elections ${elections}`,
    crashes > 0 && `crashed ${crashes}`,
  ];
  return parts.filter(Boolean).join('; ');
}

/** @param {Figures} figures */
function resultOf(figures) {
  const { perSecond, p99Ms = 0, memberBytes, memberCores = [], doneMs } = figures;
  if (perSecond !== undefined) return `${rounded(perSecond)}/s, p99 ${rounded(p99Ms)} ms`;
  if (memberBytes !== undefined) {
    const megabytes = rounded(Math.max(...memberBytes) / 1e6);
    return `${megabytes} MB, ${rounded(Math.max(...memberCores))} cores`;
  }
  return doneMs === undefined ? '∞' : `${rounded(secondsOf(figures))} s`;
}

/** @param {Pair[]} main */
function writeHeadlines(main) {
  const [reads, leader] = ['reads', 'leader'].map((name) =>
    main.find(({ row }) => row.name === name),
  );
  if (reads === undefined || leader === undefined) return;
  const figures = [
    [reads.java, reads.own].map(({ perSecond = Number.NaN }) => perSecond),
    [leader.java, leader.own].map(secondsOf),
    [leader.java, leader.own].map(({ disconnects }) => disconnects),
  ];
  const pages = {
    'README.md': [
      `${mainTitle} clients, without TLS`,
      'Reads per second',
      'Seconds until all are served after `kill -9` of the leader',
      'Clients of the other members that this disconnects',
    ],
    'README.zh-CN.md': [
      `${mainTitle} 个客户端，不启用 TLS`,
      '每秒读请求',
      '对 leader 执行 `kill -9` 后，全部恢复服务所需的秒数',
      '其他成员上因此断开的客户端数',
    ],
  };
  for (const [path, [title = '', ...labels]] of Object.entries(pages)) {
    const lines = figures.map((row, index) => [labels[index] ?? '', ...row.map(rounded)]);
    writeBlocks(path, { crowd: formatTable([title, 'ZooKeeper', 'Meerkat'], lines) });
  }
}

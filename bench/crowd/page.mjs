// Writes a summary of the figures of a run into docs/internals/performance.md and the READMEs.
import { describeMachine, writeBlocks } from '../shared/pages.mjs';
import { formatTable, rounded } from '../shared/table.mjs';
import { rows } from './rows.mjs';
import { configurationsOf, titleOf } from './tables.mjs';

/** @import { Figures, Row } from './rows.mjs' */
/** @import { Result } from './runner.mjs' */

/**
 * A row that both systems have run.
 * @typedef {{ title: string, row: Row, own: Figures, java: Figures }} Pair
 */

/**
 * The rows of the READMEs, with their labels in English and Chinese.
 * @type {{ title: string, name: string, figureOf: (one: Figures) => number, labels: string[] }[]}
 */
const headlines = [
  { title: '10,000', name: 'reads', figureOf: rateOf, labels: ['Reads per second', '每秒读请求'] },
  {
    title: '10,000',
    name: 'leader',
    figureOf: secondsOf,
    labels: [
      'Seconds until all clients are served after `kill -9` of the leader',
      '对 leader 执行 `kill -9` 后，全部客户端恢复服务所需的秒数',
    ],
  },
  {
    title: '10,000',
    name: 'restart',
    figureOf: secondsOf,
    labels: [
      'Seconds until all clients are served after a restart of all members',
      '所有成员重启后，全部客户端恢复服务所需的秒数',
    ],
  },
];

/**
 * @param {Result[]} results
 * @param {string} command that has measured them
 */
export function writePages(results, command) {
  const pairs = pairsOf(results);
  const machine = describeMachine();
  const source = `Measured on ${new Date().toISOString().slice(0, 10)}, on ${machine}:`;
  writeBlocks('docs/internals/performance.md', {
    crowd: `${source}\n\n\`\`\`sh\n${command}\n\`\`\`\n\n${tableOf(pairs)}`,
  });
  writeHeadlines(pairs, machine);
}

/**
 * @param {Result[]} results
 * @returns {Pair[]}
 */
function pairsOf(results) {
  return configurationsOf(results).flatMap((title) => {
    const equal = results.filter(({ configuration }) => titleOf(configuration) === title);
    return rows.flatMap((row) => {
      const [own, java] = ['meerkat', 'java'].map(
        (name) => equal.find((one) => one.system === name && row.name in one.rows)?.rows[row.name],
      );
      return own && java ? [{ title, row, own, java }] : [];
    });
  });
}

/** @param {Figures} figures */
function rateOf({ perSecond = Number.NaN }) {
  return perSecond;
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
  const { perSecond, p99Ms = 0, doneMs } = figures;
  if (perSecond !== undefined) return `${rounded(perSecond)}/s, p99 ${rounded(p99Ms)} ms`;
  return doneMs === undefined ? '∞' : `${rounded(secondsOf(figures))} s`;
}

/**
 * @param {Pair[]} pairs
 * @param {string} machine
 */
function writeHeadlines(pairs, machine) {
  const figures = headlines.map(({ title, name, figureOf }) => {
    const pair = pairs.find((one) => one.title === title && one.row.name === name);
    return pair && [pair.java, pair.own].map((one) => rounded(figureOf(one)));
  });
  if (figures.includes(undefined)) return;
  const pages = /** @type {const} */ ([
    ['README.md', 'Three members, 10,000 clients', `From one run on ${machine}.`],
    ['README.zh-CN.md', '三个成员，10,000 个客户端', `数据来自同一次运行。测试环境：${machine}。`],
  ]);
  for (const [language, [path, head, source]] of pages.entries()) {
    const lines = headlines.map(({ labels }, at) => [
      labels[language] ?? '',
      ...(figures[at] ?? []),
    ]);
    const table = formatTable([head, 'ZooKeeper', 'Meerkat'], lines);
    writeBlocks(path, { crowd: `${table}\n\n${source}` });
  }
}

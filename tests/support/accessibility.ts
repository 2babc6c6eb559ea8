import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { until } from './until.ts';

const axe = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');

/** Expects no finding of axe-core, and no horizontal scroll bar. */
export async function checkPage(page: Page): Promise<void> {
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe);
  const findings = () =>
    page.evaluate<string[]>(`axe
    .run({ preload: false, resultTypes: ['violations'], rules: { 'target-size': { enabled: true } } })
    .then(({ violations }) => violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => [id, html, failureSummary].join(' '))))`);
  // The page is live and can change during a run, so a finding counts only if it stays.
  let last: string[] = [];
  const hasNone = async () => {
    last = await findings();
    return last.length === 0;
  };
  await until(`${page.url()} has no finding`, hasNone, { detail: () => last.join('\n') });
  await until(`${page.url()} fits its window`, () =>
    page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth'),
  );
}

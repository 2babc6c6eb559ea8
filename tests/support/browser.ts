import assert from 'node:assert/strict';
import { after, type TestContext } from 'node:test';
import {
  type Browser,
  type BrowserContextOptions,
  chromium,
  type Locator,
  type Page,
} from 'playwright-core';
import { temporaryDirectory } from './paths.ts';
import { chromiumPath } from './peers.ts';
import { patienceMs } from './until.ts';

let browser: Promise<Browser> | undefined;
/** The pages in which a test expects a dialog. */
const askedPages = new WeakSet<Page>();
after(async () => (await browser)?.close());

/**
 * Opens `url` in a new profile of the browser that the tests of a file share. The test fails if the
 * page throws an error, opens a dialog or violates its content security policy.
 */
export async function openPage(
  t: TestContext,
  url: string,
  options: BrowserContextOptions = {},
): Promise<Page> {
  browser ??= launchChromium();
  const context = await (await browser).newContext({
    locale: 'en-GB',
    viewport: { width: 1440, height: 900 },
    reducedMotion: 'reduce',
    ...options,
  });
  context.setDefaultTimeout(patienceMs);
  const problems: string[] = [];
  context.on('weberror', (event) => problems.push(String(event.error().stack)));
  context.on('dialog', (dialog) => {
    const page = dialog.page();
    if (page !== null && askedPages.has(page)) return;
    problems.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  await context.addInitScript(
    "addEventListener('securitypolicyviolation', (event) => reportError(new Error(event.violatedDirective)))",
  );
  t.after(async () => {
    await context.close();
    assert.deepEqual(problems, []);
  });
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

/** Answers the dialog of the browser that `act` opens. Returns its type and its message. */
export async function answerDialog(
  page: Page,
  answer: 'accept' | 'dismiss',
  act: () => Promise<unknown>,
): Promise<string> {
  askedPages.add(page);
  const answered = page.waitForEvent('dialog').then(async (dialog) => {
    await dialog[answer]();
    return `${dialog.type()}: ${dialog.message()}`;
  });
  const [question] = await Promise.all([answered, act()]).finally(() => askedPages.delete(page));
  return question;
}

/** Waits until `text` is visible in `scope`. A failure includes the text of the page. */
export async function see(scope: Page | Locator, text: string | RegExp): Promise<void> {
  try {
    await scope.getByText(text).filter({ visible: true }).first().waitFor();
  } catch (cause) {
    const page = 'page' in scope ? scope.page() : scope;
    throw new Error(`never saw ${text} in:\n${await page.textContent('body')}`, { cause });
  }
}

/** The button with exactly this name. */
export function button(scope: Page | Locator, name: string): Locator {
  return scope.getByRole('button', { name, exact: true });
}

/** The rows that contain `text`. */
export function row(page: Page, text: string): Locator {
  return page.getByRole('row').filter({ hasText: text });
}

/** Starts a headless Chromium that can reach only this machine. */
function launchChromium(): Promise<Browser> {
  return chromium.launch({
    executablePath: chromiumPath,
    // Chromium needs a writable home, and must not depend on the user's settings and fonts.
    env: { ...process.env, HOME: temporaryDirectory('browser') },
    // Resolves no names, so that the browser's own services cannot reach the network.
    args: [
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*',
      '--no-proxy-server',
      '--disable-gpu',
      '--font-render-hinting=none',
    ],
  });
}

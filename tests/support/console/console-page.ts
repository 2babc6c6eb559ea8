import type { Page } from 'playwright-core';
import { button, see } from '../browser.ts';

/** Opens a route such as `tree?path=/app` without loading the page again. */
export async function visit(page: Page, route: string): Promise<void> {
  await page.evaluate(`new Promise((resolve) => {
    const before = location.href;
    location.hash = ${JSON.stringify(`#/${route}`)};
    if (location.href === before) resolve();
    addEventListener('hashchange', () => setTimeout(resolve), { once: true });
  })`);
}

/** Signs in through the top bar, and waits until it shows the user. */
export async function signIn(page: Page, user: string, password: string): Promise<void> {
  await page.locator('.access > .quiet').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('User').fill(user);
  await dialog.getByLabel('Password').fill(password);
  await Promise.all([page.waitForEvent('load'), button(dialog, 'Sign in').click()]);
  await see(page.getByRole('banner'), user);
}

/** Signs out through the top bar, and waits until the console is loaded again. */
export async function signOut(page: Page): Promise<void> {
  await page.locator('.access > .quiet').click();
  await Promise.all([page.waitForEvent('load'), button(page, 'Sign out').click()]);
  await button(page, 'Sign in').first().waitFor();
}

/** Waits until the panel of a znode has its actions. */
export async function untilOpen(page: Page, path: string): Promise<void> {
  await page.getByRole('heading', { name: path, exact: true }).waitFor();
  await button(page, 'Import').waitFor();
}

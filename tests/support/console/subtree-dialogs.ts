import type { Locator, Page } from 'playwright-core';
import { button } from '../browser.ts';
import { untilOpen, visit } from './console-page.ts';

/** The keys of zoo.cfg that `confirmDeletion` needs, with a session that outlasts a test. */
export const dialogKeys = { 'admin.clusterName': 'shop', maxSessionTimeout: 60_000 };

/** Opens a znode, and the dialog of one of its actions. */
export async function openAction(page: Page, path: string, action: string): Promise<Locator> {
  await visit(page, `tree?path=${path}`);
  await untilOpen(page, path);
  await button(page, action).click();
  return page.getByRole('dialog');
}

/** Asks for the preview of a copy or a move. */
export async function previewTransfer(
  page: Page,
  action: 'Copy' | 'Move',
  from: string,
  to: string,
): Promise<void> {
  const dialog = await openAction(page, from, action);
  await dialog.getByLabel('New path').fill(to);
  await button(dialog, 'Preview').click();
}

/** Types the name of the cluster, and presses Delete once there is a preview. */
export async function confirmDeletion(dialog: Locator): Promise<void> {
  await dialog.getByRole('textbox').fill(dialogKeys['admin.clusterName']);
  await button(dialog, 'Delete').click();
}

/** Closes a dialog in which no job runs. */
export async function closeDialog(dialog: Locator): Promise<void> {
  await button(dialog, 'Close').click();
  await dialog.waitFor({ state: 'detached' });
}

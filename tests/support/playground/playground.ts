import { after, type TestContext } from 'node:test';
import type { BrowserContextOptions, Page } from 'playwright-core';
import {
  type PlaygroundServer,
  startPlaygroundServer,
} from '#packages/cli/src/commands/playground/playground-server.ts';
import { openPage } from '../browser.ts';

let server: Promise<PlaygroundServer> | undefined;
after(async () => (await server)?.close());

/**
 * Opens the playground as `openPage` does, from a server that the tests of a file share.
 *
 * @param fragment for example `#lesson=6`
 */
export async function openPlayground(
  t: TestContext,
  fragment = '',
  options: BrowserContextOptions = {},
): Promise<Page> {
  server ??= startPlaygroundServer();
  return openPage(t, `${(await server).url}${fragment}`, options);
}

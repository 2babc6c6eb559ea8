import { type Browser, chromium } from 'playwright-core';
import { temporaryDirectory } from '../harness/paths.ts';
import { chromiumPath } from '../harness/peers.ts';

/** Starts a headless Chromium that can reach only this machine. */
export function launchChromium(): Promise<Browser> {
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

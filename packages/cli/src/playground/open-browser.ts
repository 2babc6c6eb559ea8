import { spawn } from 'node:child_process';

/**
 * Opens `url` with the program in the variable `BROWSER`, or in the default browser. No shell sees
 * the address, and the browser outlives this process.
 */
export function openBrowser(url: URL, onFailure: () => void): void {
  const [program, ...args] = opener();
  spawn(program, [...args, url.href], { stdio: 'ignore', detached: true })
    .once('error', onFailure)
    .once('exit', (code) => {
      if (code !== 0) onFailure();
    })
    .unref();
}

function opener(): [string, ...string[]] {
  const { BROWSER } = process.env;
  if (BROWSER) return [BROWSER];
  if (process.platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler'];
  return [process.platform === 'darwin' ? 'open' : 'xdg-open'];
}

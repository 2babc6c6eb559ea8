import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { errorText } from '@meerkat/protocol';
import { addLocalServer, writeSecret } from '@meerkat/protocol/node';
import type { ServerConfig } from '../../configuration/settings/server-config.ts';
import type { Log } from '../../logging/log.ts';

/**
 * The key of `admin.localSuperuser`, and the two files through which the server's account gets it:
 * one for commands, and one for a browser.
 *
 * Each admin thread has its own key, and only that thread accepts it. A program that takes the port
 * afterwards may be sent the key, which then opens nothing.
 */
export class LocalSuperuser {
  readonly key: string = randomBytes(32).toString('base64url');
  readonly #config: ServerConfig;
  readonly #log: Log;
  readonly #files: string[] = [];

  constructor(config: ServerConfig, log: Log) {
    this.#config = config;
    this.#log = log;
  }

  /**
   * Writes the files. The port of `consoleUrl` must be open. @param host its `admin.serverAddress`
   */
  publish(consoleUrl: string, host: string | null | undefined): void {
    // The port is open at only one address of a name. Another account could listen at the other.
    if (host && isIP(host) === 0) {
      this.#log.warn(
        `there is no local superuser, because admin.serverAddress is the name ${host}. Write an IP address, such as 127.0.0.1`,
      );
      return;
    }
    const { key } = this;
    const { listener, replica } = this.#config;
    // The name also stands for ::1, where another account can listen.
    const url = new URL(consoleUrl.replace('//localhost:', '//127.0.0.1:')).origin;
    this.#write('the console', () => {
      const page = signInPage(replica.dataDir);
      const target = `${url}/ui/#key=${key}`;
      writeSecret(page, `<!doctype html><meta http-equiv="refresh" content="0;url=${target}">\n`);
      return page;
    });
    this.#write('commands', () => addLocalServer({ url, clientPort: listener.port, key }));
  }

  /** Removes the files. */
  withdraw(): void {
    for (const file of this.#files.splice(0)) {
      try {
        rmSync(file);
      } catch {
        // The key in it ends with the thread.
      }
    }
  }

  #write(reader: string, write: () => string): void {
    try {
      this.#files.push(write());
    } catch (error) {
      this.#log.warn(
        `${reader} cannot sign in as the local superuser: ${errorText(error)}. Make that place writable, or set admin.localSuperuser=false`,
      );
    }
  }
}

/**
 * Returns the link that signs a browser in. It names a file, because other accounts could read a
 * key in a link: in a log, or among the arguments of the browser.
 */
export function signInLink(dataDir: string): string {
  return pathToFileURL(signInPage(dataDir)).href;
}

function signInPage(dataDir: string): string {
  return resolve(dataDir, 'console.html');
}

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Shell } from '@meerkat/shell';
import { TestEnsemble } from '@meerkat/testing';
import { plainStyle } from '../base/terminal/style.ts';
import { Cluster } from '../commands/shell/friendly/base/cluster.ts';
import type { Dialogue } from '../commands/shell/friendly/base/friendly-command.ts';
import { friendlyDialect } from '../commands/shell/friendly/friendly-dialect.ts';
import { nodePlatform } from '../commands/shell/node-platform.ts';
import { Target } from '../lookup/target.ts';

/** Starts a friendly shell without colours and admin server, and a server in this process. */
export async function friendlyScript(
  t: TestContext,
  znodes: Readonly<Record<string, string>> = {},
  terminal?: Dialogue,
) {
  const ensemble = await TestEnsemble.start({ transport: 'memory', clock: 'manual' });
  t.after(() => ensemble.close());
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-shell-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [client, other] = [await ensemble.client(), await ensemble.client()];
  for (const [path, data] of Object.entries(znodes)) await other.create(path, data);
  let output = '';
  const write = (text: string): void => {
    output += text;
  };
  const connection = new Target({}, { environment: {} });
  const cluster = new Cluster({ connection, connectString: 'zoo:2181', name: 'orders' }, () => {});
  t.mock.method(cluster, 'adminServerOf', async () => 'No admin server.');
  const dialect = friendlyDialect({ cluster, terminal, write, display: { style: plainStyle } });
  const shell = new Shell(
    'zoo:2181',
    { platform: nodePlatform, open: () => client, write, writeError: write },
    dialect,
  );
  await shell.connect();
  return {
    shell,
    /** The client of the shell. */
    client,
    /** A client with another session. */
    other,
    /** The path of a temporary file that does not exist yet. */
    file: join(directory, 'export.jsonl'),
    /** Executes lines and returns their output and errors. */
    run: async (...lines: string[]): Promise<string> => {
      output = '';
      for (const line of lines) await shell.executeLine(line);
      return output;
    },
  };
}

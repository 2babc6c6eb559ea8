import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { readConfigurationFile, silentLog, startServer } from '@meerkat/server';
import { escapeValue } from '@meerkat/server/offline';
import { EnsembleRecord } from '../folder/ensemble-record.ts';

/** A server whose superuser is `super:s3`. */
export interface RecordServer {
  readonly directory: string;
  readonly address: string;
  readonly adminUrl: string;
  use<T>(action: (record: EnsembleRecord) => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

/** @param data a `version-2` to start from */
export async function startRecordServer(
  t: TestContext,
  lines: readonly string[] = [],
  data?: string | URL,
): Promise<RecordServer> {
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-record-'));
  if (data !== undefined) cpSync(data, join(directory, 'version-2'), { recursive: true });
  const file = join(directory, 'zoo.cfg');
  const settings = [
    `dataDir=${escapeValue(directory)}`,
    'preAllocSize=8',
    'clientPort=0',
    'clientPortAddress=127.0.0.1',
    'admin.serverPort=0',
    'admin.serverAddress=127.0.0.1',
    `DigestAuthenticationProvider.superDigest=super:${createHash('sha1').update('super:s3').digest('base64')}`,
  ];
  writeFileSync(file, [...settings, ...lines].join('\n'));
  const server = await startServer(readConfigurationFile(file).config, silentLog);
  t.after(() => server.close().then(() => rmSync(directory, { recursive: true })));
  const address = `127.0.0.1:${server.port}`;
  return {
    directory,
    address,
    adminUrl: new URL((await server.consoleUrl) ?? '').origin,
    use: (action) =>
      EnsembleRecord.use(address, { auth: [{ scheme: 'digest', auth: 'super:s3' }] }, action),
    close: () => server.close(),
  };
}

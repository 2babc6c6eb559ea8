import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  type LoadedConfiguration,
  readConfigurationFile,
} from '../configuration/read-configuration.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** Reads a zoo.cfg with `text`, beside other `files`. In each, `$DIR` is their directory. */
export function readZooCfg(
  t: TestContext,
  text: string,
  files: Record<string, string> = {},
  environment?: NodeJS.ProcessEnv,
): LoadedConfiguration {
  const directory = temporaryDirectory(t);
  for (const [name, content] of Object.entries({ ...files, 'zoo.cfg': text })) {
    writeFileSync(join(directory, name), content.replaceAll('$DIR', directory));
  }
  return readConfigurationFile(join(directory, 'zoo.cfg'), environment);
}

import { writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { S3Store } from '#packages/archive/src/node/s3-store.ts';
import { temporaryDirectory } from '../paths.ts';

/** Variables of a process. */
export type Environment = Readonly<Record<string, string>>;

// The processes of a test inherit no settings of the developer.
function clearVariables(): void {
  for (const name of Object.keys(process.env))
    if (/^AWS_|_proxy$/i.test(name)) delete process.env[name];
}
clearVariables();

/** Adds the variables that keep a process away from `~/.aws` and from the metadata of EC2. */
export function awsEnvironment(variables: Environment): Environment {
  return {
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
    AWS_EC2_METADATA_DISABLED: 'true',
    ...variables,
  };
}

/** Opens a store in this process, which has the variables until the next call. */
export function openBucket(
  variables: Environment,
  address = 's3://backups',
  silenceMsMax = 60_000,
): Promise<S3Store> {
  clearVariables();
  Object.assign(process.env, awsEnvironment(variables));
  return S3Store.open(address, silenceMsMax);
}

/** Returns a variable that names a new file. */
export function fileVariable(variable: string, content: string): Environment {
  const path = join(temporaryDirectory('aws'), 'file');
  writeFileSync(path, content);
  return { [variable]: path };
}

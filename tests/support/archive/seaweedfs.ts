import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3';
import { repositoryRoot, temporaryDirectory } from '../paths.ts';
import { freePort } from '../ports.ts';
import { RunningProgram } from '../running-program.ts';
import { until } from '../until.ts';
import { awsEnvironment, type Environment, openBucket } from './aws-environment.ts';

/** A real S3 server on loopback. */
export interface SeaweedFs {
  /** The variables for a client. */
  readonly environment: Environment;
  close(): Promise<void>;
}

const weedPath = join(repositoryRoot, '.build/conda/bin/weed');
const credentials = { accessKeyId: 'KEY', secretAccessKey: 'secret' };

/** Starts the SeaweedFS of `.ci/conda-tools` with the bucket `backups`. It checks signatures. */
export async function startSeaweedFs(): Promise<SeaweedFs> {
  const folder = temporaryDirectory('weed');
  const keys = { accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey };
  const identities = [{ name: 'archiver', credentials: [keys], actions: ['Admin'] }];
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
  const port = await freePort();
  const args = ['server', '-dir=.', '-ip=127.0.0.1', '-master.telemetry=false'];
  args.push('-master.volumeSizeLimitMB=100', '-volume.max=50', '-filer.localSocket=filer.sock');
  args.push('-s3', '-s3.config=s3.json', '-s3.localSocket=s3.sock', '-s3.domainName=s3.test');
  args.push(`-s3.port=${port}`, `-s3.port.grpc=${await freePort()}`, '-s3.port.iceberg=0');
  for (const part of ['master', 'volume', 'filer']) {
    args.push(`-${part}.port=${await freePort()}`, `-${part}.port.grpc=${await freePort()}`);
  }
  const weed = new RunningProgram(args, folder, [weedPath]);
  const endpoint = `http://127.0.0.1:${port}`;
  const environment = awsEnvironment({
    AWS_ENDPOINT_URL: endpoint,
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
  });
  const store = await openBucket(environment);
  const s3 = new S3Client({ endpoint, credentials, region: 'us-east-1' });
  const isReady = async () => {
    await s3.send(new CreateBucketCommand({ Bucket: 'backups' })).catch(() => {});
    return store.putIfAbsent('ready', [Buffer.alloc(1e5)]).then(
      () => true,
      () => false,
    );
  };
  await until('SeaweedFS stores objects', isReady, { detail: () => weed.output });
  // It adds all but the first volume of a bucket 15 s after its start, and writes wait for them.
  await weed.printed(/Registered Volume 7 /);
  return { environment, close: () => weed.close('SIGKILL') };
}

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Partner } from '../partner.ts';
import { applicationPath, temporaryDirectory } from '../paths.ts';
import { pythonPath } from '../peers.ts';
import { sourcesOf } from './programs.ts';

/** Returns the rows of a query, with tabs between their values. */
export type Query = (text: string) => Promise<string[]>;

/** The servers of ClickHouse. */
export interface Coordination {
  readonly members: readonly { readonly host: string; readonly port: number }[];
  /** A user's directory of `meerkat init`. Default: no TLS. */
  readonly userDirectory?: string;
  /** Further elements of the configuration. */
  readonly settings?: string;
}

/** Runs `use` with a new process of ClickHouse. */
export function withClickHouse(
  coordination: Coordination,
  use: (query: Query) => Promise<void>,
): Promise<void> {
  const folder = temporaryDirectory('chdb');
  writeFileSync(join(folder, 'config.xml'), configOf(coordination));
  const args = [join(sourcesOf('chdb'), 'queries.py'), applicationPath('chdb'), folder];
  return Partner.with(pythonPath, args, (clickHouse) =>
    use(async (text) => JSON.parse(await clickHouse.ask(text)) as string[]),
  );
}

function configOf({ members, userDirectory, settings = '' }: Coordination): string {
  const secure = userDirectory === undefined ? '' : '<secure>1</secure>';
  const nodes = members.map(
    ({ host, port }) => `<node><host>${host}</host><port>${port}</port>${secure}</node>`,
  );
  return `<clickhouse>
  <zookeeper>
    ${nodes.join('')}
    <availability_zone_autodetect>false</availability_zone_autodetect>
  </zookeeper>
  <keeper_map_path_prefix>/maps</keeper_map_path_prefix>
  <placement><use_imds>false</use_imds></placement>
  <send_crash_reports><enabled>false</enabled></send_crash_reports>
  ${userDirectory === undefined ? '' : tlsOf(userDirectory)}${settings}
</clickhouse>
`;
}

function tlsOf(directory: string): string {
  return `<openSSL><client>
    <certificateFile>${directory}/client.pem</certificateFile>
    <privateKeyFile>${directory}/client.pem</privateKeyFile>
    <caConfig>${directory}/ca.pem</caConfig>
    <verificationMode>strict</verificationMode>
  </client></openSSL>`;
}

import { join } from 'node:path';
import { escapeValue } from '@meerkat/server/offline';
import type { Member } from '../../folder/manifest.ts';
import { securitySettings } from '../../folder/member-files.ts';

/** The size and place of a local ensemble. */
export interface EnsembleOptions {
  /** Number of voting members. */
  readonly members: number;
  /** Number of observers. */
  readonly observers: number;
  /** Directory with one subdirectory per member, for configuration and data. */
  readonly folder: string;
  /** Whether it is the trial of an ensemble folder, whose members have certificates. */
  readonly isTrial?: boolean;
}

/** The files, ports and configuration of one member. */
export interface MemberPlan {
  /** The server id in `myid`, from 1. */
  readonly id: number;
  /** Its entry in the manifest of a trial. */
  readonly member: Member;
  readonly role: 'participant' | 'observer';
  readonly directory: string;
  readonly dataDirectory: string;
  readonly configurationPath: string;
  readonly clientPort: number;
  readonly consoleUrl: string;
  /** The content of `zoo.cfg`. */
  readonly configuration: string;
}

/** The layout of a local ensemble. */
export interface EnsemblePlan {
  readonly members: readonly MemberPlan[];
  /** The addresses of all members for clients. */
  readonly connectString: string;
}

/** Ports of a member: for clients, for its learners, and for elections. */
export const portsPerMember = 3;

const host = '127.0.0.1';

/**
 * Assigns directories and ports to the members of a local ensemble.
 *
 * @param ports `portsPerMember` for each member: first all client ports, then all quorum ports,
 * then all election ports. The admin ports follow them.
 */
export function planEnsemble(options: EnsembleOptions, ports: readonly number[]): EnsemblePlan {
  const count = options.members + options.observers;
  const ids = Array.from({ length: count }, (_, index) => index + 1);
  const roleOf = (id: number): MemberPlan['role'] =>
    id <= options.members ? 'participant' : 'observer';
  const portOf = (use: number, id: number): number => ports[use * count + id - 1] ?? 0;
  // The consoles ask the other members at these addresses.
  const isSecure = options.isTrial === true;
  const clientOf = (id: number): string => `${isSecure ? ';;' : ';'}${host}:${portOf(0, id)}`;
  const servers = ids.map(
    (id) => `server.${id}=${host}:${portOf(1, id)}:${portOf(2, id)}:${roleOf(id)}${clientOf(id)}`,
  );
  const members = ids.map((id): MemberPlan => {
    const directory = join(options.folder, `${isSecure ? 'zk' : ''}${id}`);
    const dataDirectory = join(directory, 'data');
    const clientPort = portOf(0, id);
    const portKey = isSecure ? 'secureClientPort' : 'clientPort';
    const settings = [
      `${portKey}=${clientPort}`,
      `${portKey}Address=${host}`,
      `admin.serverPort=${portOf(3, id)}`,
      ...servers,
      ...(isSecure
        ? ['admin.openTo=certificates', ...securitySettings(directory)]
        : ['admin.writes=open', 'admin.localSuperuser=true']),
    ];
    return {
      id,
      member: {
        id,
        host,
        clientPort,
        quorumPort: portOf(1, id),
        electionPort: portOf(2, id),
        adminPort: portOf(3, id),
        otherNames: [],
        ...(roleOf(id) === 'observer' && { isObserver: true }),
      },
      role: roleOf(id),
      directory,
      dataDirectory,
      configurationPath: join(directory, 'zoo.cfg'),
      clientPort,
      consoleUrl: `${isSecure ? 'https' : 'http'}://${host}:${portOf(3, id)}/`,
      configuration: configurationOf(dataDirectory, settings),
    };
  });
  const connectString = members.map(({ clientPort }) => `${host}:${clientPort}`).join(',');
  return { members, connectString };
}

/** `standaloneEnabled=false` makes an ensemble of a single voting member, too. */
function configurationOf(dataDirectory: string, settings: readonly string[]): string {
  const lines = [
    '# Written by meerkat ensemble at each start: changes to this file are overwritten.',
    `dataDir=${escapeValue(dataDirectory)}`,
    'tickTime=2000',
    'initLimit=10',
    'syncLimit=5',
    'standaloneEnabled=false',
    '4lw.commands.whitelist=*',
    ...settings,
  ];
  return `${lines.join('\n')}\n`;
}

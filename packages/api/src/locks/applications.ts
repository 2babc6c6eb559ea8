import { childPath } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';
import type { ApplicationLayout } from '../schemas/locks.ts';
import { readableData } from '../text/readable-data.ts';
import { type LockName, splitPath } from './lock-name.ts';

/** An ephemeral znode with which an application elects its leader. */
export interface ApplicationNode extends LockName {
  readonly layout: ApplicationLayout;
  readonly role: 'leader' | 'standby';
  /** The znode of the leader, which names the election. */
  readonly leaderPath: string;
  /** The parent of the znodes of standbys; null if they only watch. */
  readonly standbysPath: string | null;
  /** A znode that must exist too, because other programs use the same name; or null. */
  readonly proofPath: string | null;
}

/** Reads the path of an ephemeral znode, below any chroot; null if no known application uses it. */
export function parseApplicationPath(path: string): ApplicationNode | null {
  const [parent, name] = splitPath(path);
  const [grandparent, parentName] = splitPath(parent);
  for (const { layout, leader, standbys, proof, folders } of applications) {
    const isLeader = name === leader;
    const folder = isLeader ? parent : grandparent;
    if ((!isLeader && parentName !== standbys) || folders?.test(folder) === false) continue;
    return {
      layout,
      role: isLeader ? 'leader' : 'standby',
      sequence: solrCandidate.exec(name)?.[2] ?? '',
      leaderPath: childPath(folder, leader),
      standbysPath: standbys === undefined ? null : childPath(folder, standbys),
      proofPath: proof === undefined ? null : childPath(folder, proof),
    };
  }
  return null;
}

/** False if `parseApplicationPath` would return null. Saves building the path of each ephemeral. */
export function mayBeApplicationNode(name: string, parentName: string): boolean {
  return applications.some(({ leader, standbys }) => name === leader || parentName === standbys);
}

/** Returns the name that the owner of a znode has in its application; null if it is not there. */
export function ownerName(
  { layout }: ApplicationNode,
  path: string,
  data: Uint8Array | null,
): string | null {
  const fields = fieldsOf(data);
  switch (layout) {
    case 'kafka':
      return Number.isInteger(fields.brokerid) ? `broker ${String(fields.brokerid)}` : null;
    case 'hbase': {
      // `Master` in ZooKeeper.proto begins with a `ServerName`.
      const { 1: host, 2: port } = Object(fields[1]) as Fields;
      return addressText(host, port);
    }
    case 'solr': {
      // The leader stores the name of its znode in the queue.
      const candidate = typeof fields.id === 'string' ? fields.id : splitPath(path)[1];
      return solrCandidate.exec(candidate)?.[1] ?? null;
    }
    case 'hdfs':
    case 'hadoop': {
      // `ActiveNodeInfo` in HAZKInfo.proto. YARN stores only the first two fields.
      const { 2: id, 3: host, 4: port } = fields;
      const address = addressText(host, port);
      if (typeof id !== 'string') return null;
      return address === null ? id : `${id}, ${address}`;
    }
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** The members of a JSON object, or the fields of a message of Protocol Buffers. */
function fieldsOf(data: Uint8Array | null): Fields {
  if (data === null || data.length > apiLimits.lockDataBytesMax) return {};
  try {
    return Object(JSON.parse(readableData(data)?.text ?? '')) as Fields;
  } catch {
    return {};
  }
}

function addressText(host: unknown, port: unknown): string | null {
  return typeof host === 'string' && typeof port === 'number' ? `${host}:${port}` : null;
}

/** The session, the name of the Solr node, and the sequence number. */
const solrCandidate = /^-?\d+-(.+)-n_(\d{10})$/;

/** The names of znodes that have the same parent, which `folders` can restrict. */
interface Application {
  readonly layout: ApplicationLayout;
  readonly leader: string;
  readonly standbys?: string;
  readonly proof?: string;
  readonly folders?: RegExp;
}

const applications: readonly Application[] = [
  { layout: 'kafka', leader: 'controller', proof: 'controller_epoch' },
  { layout: 'hbase', leader: 'master', standbys: 'backup-masters', proof: 'backup-masters' },
  { layout: 'solr', leader: 'leader', standbys: 'election', folders: /\/overseer_elect$/ },
  { layout: 'hdfs', leader: 'ActiveStandbyElectorLock', folders: /\/hadoop-ha\/[^/]+$/ },
  // The same elector serves YARN, and HDFS with another `ha.zookeeper.parent-znode`.
  { layout: 'hadoop', leader: 'ActiveStandbyElectorLock' },
];

import type { Target } from './target.ts';

/** A row of the table of targets. */
export interface TargetEntry {
  readonly name: string;
  /** Its share of the inputs, relative to the other rows. Slow targets get fewer. */
  readonly share: number;
  /** Imports the target. A thread loads only the code that it fuzzes. */
  load(): Promise<Target>;
}

const adminPort = () => import('./targets/admin-port.ts');
const certificates = () => import('./targets/certificates.ts');
const compression = () => import('./targets/compression.ts');
const configuration = () => import('./targets/configuration.ts');
const history = () => import('./targets/history.ts');
const consAnswer = () => import('./targets/cons-answer.ts');
const backupSegment = () => import('./targets/backup-segment.ts');
const dataFiles = () => import('./targets/data-files.ts');
const exportFile = () => import('./targets/export-file.ts');
const frames = () => import('./targets/frames.ts');
const identities = () => import('./targets/identities.ts');
const memberMessages = () => import('./targets/member-messages.ts');
const members = () => import('./targets/members.ts');
const ports = () => import('./targets/ports.ts');
const replies = () => import('./targets/replies.ts');
const requests = () => import('./targets/requests.ts');
const transaction = () => import('./targets/transaction.ts');

/** All parsers that read from a network or a file. docs/internals/testing.md lists them. */
export const targetTable: readonly TargetEntry[] = [
  { name: 'frames', share: 1500, load: async () => (await frames()).frames() },
  { name: 'requests', share: 10, load: async () => (await requests()).requests() },
  { name: 'replies', share: 20, load: async () => (await replies()).replies() },
  { name: 'client-port', share: 5, load: async () => (await ports()).clientPort() },
  { name: 'admin-port', share: 2, load: async () => (await adminPort()).adminPort() },
  { name: 'control-port', share: 5, load: async () => (await ports()).controlPort() },
  {
    name: 'election-hello',
    share: 1000,
    load: async () => (await memberMessages()).electionHello(),
  },
  {
    name: 'election-notification',
    share: 1200,
    load: async () => (await memberMessages()).electionNotification(),
  },
  {
    name: 'quorum-packets',
    share: 900,
    load: async () => (await memberMessages()).quorumPackets(),
  },
  { name: 'transaction', share: 900, load: async () => (await transaction()).transaction() },
  { name: 'elector', share: 3, load: async () => (await members()).elector() },
  { name: 'leader', share: 3, load: async () => (await members()).leader() },
  { name: 'learner', share: 4, load: async () => (await members()).learner() },
  { name: 'snapshot', share: 6, load: async () => (await dataFiles()).snapshot() },
  { name: 'log', share: 6, load: async () => (await dataFiles()).log() },
  { name: 'compressed-file', share: 10, load: async () => (await compression()).compressedFile() },
  { name: 'snappy-block', share: 700, load: async () => (await compression()).snappyBlock() },
  { name: 'export', share: 100, load: async () => (await exportFile()).exportFile() },
  { name: 'zoo-cfg', share: 30, load: async () => (await configuration()).zooCfg() },
  { name: 'member-list', share: 200, load: async () => (await configuration()).memberList() },
  { name: 'log-index', share: 100, load: async () => (await history()).logIndex() },
  { name: 'json-value', share: 100, load: async () => (await history()).jsonValue() },
  { name: 'binary-value', share: 100, load: async () => (await history()).binaryValue() },
  { name: 'cons-answer', share: 100, load: async () => (await consAnswer()).consAnswer() },
  { name: 'backup-segment', share: 100, load: async () => (await backupSegment()).backupSegment() },
  { name: 'digest-response', share: 300, load: async () => (await identities()).digestResponse() },
  {
    name: 'digest-challenge',
    share: 200,
    load: async () => (await identities()).digestChallenge(),
  },
  { name: 'quorum-auth', share: 300, load: async () => (await identities()).quorumAuth() },
  { name: 'jaas', share: 700, load: async () => (await identities()).jaas() },
  { name: 'auth-to-local', share: 300, load: async () => (await identities()).authToLocal() },
  { name: 'acl-id', share: 850, load: async () => (await identities()).aclId() },
  { name: 'key-store', share: 3, load: async () => (await certificates()).keyStore() },
  { name: 'x500-name', share: 800, load: async () => (await certificates()).x500Name() },
  { name: 'certificate', share: 10, load: async () => (await certificates()).certificate() },
  { name: 'revocation-list', share: 30, load: async () => (await certificates()).revocationList() },
  { name: 'ocsp-response', share: 3, load: async () => (await certificates()).ocspResponse() },
  { name: 'download', share: 2, load: async () => (await certificates()).download() },
];

/** @throws Error when no target has this name */
export function findTarget(name: string): TargetEntry {
  const entry = targetTable.find((each) => each.name === name);
  if (entry !== undefined) return entry;
  const names = targetTable.map((each) => each.name).join(', ');
  throw new Error(`Cannot fuzz: the target is "${name}", expected one of ${names}`);
}

/** Divides a number of inputs by the shares of the targets. Rounds up. */
export function divideInputs(
  entries: readonly TargetEntry[],
  total: number,
): { target: string; inputs: number }[] {
  const shares = entries.reduce((sum, { share }) => sum + share, 0);
  return entries.map(({ name, share }) => ({
    target: name,
    inputs: Math.ceil((total * share) / shares),
  }));
}

import { NoAuthError } from '@meerkat/client';
import { explained } from '../../admin/admin-client.ts';
import { Members } from '../../admin/members.ts';
import { commandLine } from '../../base/command-line.ts';
import { printJson, printLine, runOperation } from '../../base/run-operation.ts';
import { type Column, displayOf, tableLines } from '../../base/terminal/table.ts';
import { EnsembleRecord } from '../../folder/ensemble-record.ts';
import type { FolderOptions } from '../../folder/folder-options.ts';
import { reasonOf } from '../../folder/init-error.ts';
import { subtreeOf, superuser } from '../../folder/manifest.ts';
import { readAccess } from '../../folder/user-access.ts';
import { findAdmin } from '../../lookup/find-admin.ts';
import { findTarget } from '../../lookup/find-target.ts';
import type { Target } from '../../lookup/target.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';

interface ListedUser {
  readonly name: string;
  /** As in ACLs and rules. */
  readonly identity: string;
  /** `notAdmitted`: the record has the user, but the ACL of `/` has not. */
  readonly state: 'superuser' | 'admitted' | 'notAdmitted' | 'blocked';
  /** The first of `write` that is reserved for it; else null. */
  readonly subtree: string | null;
  /** The subtrees that it may write; null if it is not confined. */
  readonly write: readonly string[] | null;
  /** The subtrees that it may only read; null if it is not confined. */
  readonly read: readonly string[] | null;
}

const columns: readonly Column<ListedUser>[] = [
  { title: 'USER', cell: ({ name }) => name },
  { title: 'IDENTITY', cell: ({ identity }) => identity },
  { title: 'STATE', cell: ({ state }) => (state === 'notAdmitted' ? 'not admitted' : state) },
  { title: 'MAY WRITE', cell: writeCell },
  { title: 'MAY ALSO READ', cell: readCell },
];

function writeCell({ state, write }: ListedUser): string {
  if (state === 'superuser') return 'everything';
  if (state === 'blocked') return 'nothing';
  return write === null ? 'not confined' : write.join(' ') || 'nothing';
}

function readCell({ state, read }: ListedUser): string | null {
  return state === 'blocked' ? null : read?.join(' ') || null;
}

/** Runs `meerkat user list`. It shows what the ensemble enforces, whatever a folder says. */
export function listUsers(options: FolderOptions): Promise<void> {
  return runOperation(options, async () => {
    const users = await askForUsers(options);
    if (options.json) printJson({ users });
    else if (users.length > 0)
      console.log(tableLines(columns, users, displayOf(process.stdout)).join('\n'));
    else {
      printLine(
        `This ensemble has no users of meerkat user add. To see the identities of its clients, run \`${commandLine(['sessions'])}\`.`,
      );
    }
  });
}

async function askForUsers(options: TargetOptions): Promise<ListedUser[]> {
  const connection = await findTarget(options);
  const server = await clientAddresses(connection, options);
  const identity = connection.clientOptions();
  try {
    return await EnsembleRecord.read(server, identity, usersIn);
  } catch (error) {
    const remedy =
      error instanceof NoAuthError
        ? "Sign in as a superuser, with --client-configuration or MEERKAT_AUTH='digest user:password'"
        : 'Name the ensemble with --server, --client-configuration or --folder';
    const reason = reasonOf(error).replace(/\.( .*|$)/s, '');
    throw new Error(`Cannot list the users: ${reason}. ${remedy}`, { cause: error });
  }
}

/** If only admin servers are named, they tell the addresses. */
async function clientAddresses(connection: Target, options: TargetOptions): Promise<string> {
  const { server, hasAdminUrls } = connection;
  if (options.server || !hasAdminUrls || (server !== undefined && !options.url))
    return (server ?? 'localhost:2181').replace(/\/.*/, '');
  const { cluster } = await findAdmin(options)
    .then((admin) => Members.ask(admin))
    .catch((error: unknown) => {
      throw explained(error);
    });
  return cluster.members.flatMap(({ address }) => address ?? []).join();
}

async function usersIn(record: EnsembleRecord): Promise<ListedUser[]> {
  const { admitted, blocked, confined, confinements, hasSuperuser } = await readAccess(record.zk);
  const recorded = (await record.manifest())?.manifest.users ?? [];
  const others = [...new Set([...admitted.users, ...recorded, ...blocked, ...confined])].sort();
  const stateOf = (name: string): ListedUser['state'] => {
    if (name === superuser) return 'superuser';
    if (blocked.includes(name)) return 'blocked';
    return admitted.users.includes(name) ? 'admitted' : 'notAdmitted';
  };
  return [...(hasSuperuser ? [superuser] : []), ...others].map((name) => ({
    name,
    identity: `x509:CN=${name}`,
    state: stateOf(name),
    subtree: subtreeOf(name, admitted) ?? null,
    write: confinements.get(name)?.write ?? null,
    read: confinements.get(name)?.read ?? null,
  }));
}

import { errorText } from '@meerkat/protocol';
import { ArchiveError, DamagedFileError } from '../base/archive-error.ts';

/** A store did not answer, or has refused a request. Another attempt may succeed. */
export class StoreError extends ArchiveError {
  /** Whether the system has not found a file or folder. */
  readonly isMissing: boolean;
  /** Whether a bucket has refused the account. */
  isForbidden = false;

  /** @param action a verb and its object, as in `read /backup/repository.json` */
  constructor(action: string, cause: unknown, advice: string = adviceFor(cause)) {
    super(`Cannot ${action}: ${reasonOf(cause)}. ${advice}`);
    this.isMissing = codeOf(cause) === 'ENOENT';
  }
}

/** An object is missing, or differs from the one that was stored. */
export class DamagedObjectError extends DamagedFileError {
  readonly key: string;

  constructor(address: string, key: string, cause: unknown) {
    super(
      `Cannot use ${address}/${key}: ${reasonOf(cause)}. ` +
        'Replace the object with a copy. Without one, and only if the ensemble has its data, begin a new timeline with `meerkat backup init <zoo.cfg> --new-timeline`.',
    );
    this.key = key;
  }
}

/** A handler for `catch` that returns the error of a damaged object, and throws all others. */
export function returnDamage(error: unknown): DamagedObjectError {
  if (error instanceof DamagedObjectError) return error;
  throw error;
}

function adviceFor(cause: unknown): string {
  switch (codeOf(cause)) {
    case 'ENOENT':
    case 'ESTALE':
      return 'Check that its volume is mounted, and that the path is right.';
    case 'ENOSPC':
    case 'EDQUOT':
      return 'Free space on its volume, or enlarge that.';
    case 'EACCES':
    case 'EPERM':
      return 'Let the user of this process read and write that folder.';
    case 'EROFS':
      return 'Mount its volume for writing.';
    default:
      return 'Check the address of the store, its free space, and the permissions of this process.';
  }
}

function codeOf(cause: unknown): unknown {
  return cause instanceof Error && 'code' in cause ? cause.code : undefined;
}

function reasonOf(cause: unknown): string {
  if (cause instanceof AggregateError) return reasonOf(cause.errors[0]);
  return errorText(cause);
}

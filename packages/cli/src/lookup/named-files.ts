/** Opens the files that the properties of a client name, by the rule of `machine/file-owner.ts`. */
import { openSync } from 'node:fs';
import type { TlsOptions } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { fileLimits, readBytesSync } from '@meerkat/protocol/node';
import { CliError, invalidInvocation } from '@meerkat/shell';
import { userFor } from '../machine/file-owner.ts';
import { asUserSync, type User } from '../machine/service-user.ts';

export class NamedFiles {
  readonly #owner: User | null;
  readonly #values: ReadonlySet<string>;

  /** @param values those in the `client.properties`; the flags of the operator may add others */
  constructor(clientFile?: string, values: Iterable<string> = []) {
    this.#owner = clientFile === undefined ? null : userFor(clientFile);
    this.#values = new Set(values);
  }

  /** Returns the user with whose permissions a file is read; null for those of the process. */
  userFor(path: string): User | null {
    return (this.#values.has(path) ? this.#owner : null) ?? userFor(path);
  }

  /** Whether another account than root can choose a path, or the content of its file. */
  isForeign(path: string): boolean {
    return (this.userFor(path)?.uid ?? 0) !== 0;
  }

  /** Whether another account than root has written this value into the `client.properties`. */
  isForeignValue(value: string | undefined): boolean {
    return value !== undefined && this.#values.has(value) && (this.#owner?.uid ?? 0) !== 0;
  }

  /** Runs a synchronous read of a file. */
  read<T>(path: string, read: () => T): T {
    return asUserSync(this.userFor(path), read);
  }

  /**
   * Returns a file for the options of TLS. The client would open a path later, as root.
   *
   * @param namedBy the path in the properties, if this one is derived from it
   * @throws CliError
   */
  forTls(path: string, namedBy: string = path): NonNullable<TlsOptions['cert']> {
    const user = this.userFor(namedBy) ?? this.userFor(path);
    if (user === null) return path;
    return opening(path, user, () => readBytesSync(path, fileLimits.storeBytesMax));
  }

  /**
   * Returns a path for a library that opens it later. It leads to the file that was checked.
   *
   * @param namedBy the file that has the path
   * @throws CliError
   */
  forLibrary(path: string, namedBy: string): string {
    const user = this.userFor(namedBy);
    if (user === null) return path;
    const key = `${user.uid} ${path}`;
    const descriptor = descriptors.get(key) ?? opening(path, user, () => openSync(path, 'r'));
    descriptors.set(key, descriptor);
    return `/dev/fd/${descriptor}`;
  }
}

/** They stay open until the command ends. */
const descriptors = new Map<string, number>();

function opening<T>(path: string, user: User, open: () => T): T {
  try {
    return asUserSync(user, open);
  } catch (error) {
    throw new CliError(
      `Cannot read ${path} as the user ${user.uid}, who can change the settings that name it: ${errorText(error)}. Correct them, or name a file of root with --client-configuration.`,
      invalidInvocation,
    );
  }
}

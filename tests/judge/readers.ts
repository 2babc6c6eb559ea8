/** Follows who can read each value. It knows nothing of ACLs or reservations: each user tries. */
import { NoAuthError, type ZooKeeper } from '@meerkat/client';
import { type Edit, znodeText } from './ledger.ts';
import { Fault } from './rules.ts';
import type { User } from './site/site.ts';

/** The readers that the applications have given to their values. */
export class Readers {
  readonly #users: ReadonlyMap<User, ZooKeeper>;
  readonly #byValue = new Map<string, Set<User>>();

  constructor(users: ReadonlyMap<User, ZooKeeper>) {
    this.#users = users;
  }

  /** Notes edits of an application, which may show its values to anyone. */
  async admit(edits: readonly Edit[]): Promise<void> {
    for (const { value, users } of await this.#probe(edits))
      this.#byValue.set(value, users.union(this.#byValue.get(value) ?? new Set()));
  }

  /**
   * Checks edits of a tool.
   *
   * @param named the readers that its command has named for a path
   */
  async check(edits: readonly Edit[], named: (path: string) => readonly User[]): Promise<void> {
    for (const { edit, value, users } of await this.#probe(edits)) {
      const details = `${edit.path} is ${znodeText(edit.after)}`;
      const known = this.#byValue.get(value);
      if (known === undefined) throw new Fault('success', 'nobody has written a value', details);
      for (const user of named(edit.path)) known.add(user);
      const gained = [...users.difference(known)];
      if (gained.length > 0)
        throw new Fault('readers', 'a value has a new reader', `${gained.join()}; ${details}`);
    }
  }

  /** Returns the users who can read a znode now. */
  async of(path: string): Promise<Set<User>> {
    const results = await Promise.all(
      this.#users.entries().map(([user, zk]) =>
        zk.getData(path).then(
          () => [user],
          (error: unknown) => {
            if (error instanceof NoAuthError) return [];
            throw error;
          },
        ),
      ),
    );
    return new Set(results.flat());
  }

  /** An empty value is no secret. A tool may write one before a value that fills its request. */
  #probe(edits: readonly Edit[]): Promise<{ edit: Edit; value: string; users: Set<User> }[]> {
    return Promise.all(
      edits.flatMap((edit) => {
        const value = edit.after?.value;
        return value ? this.of(edit.path).then((users) => ({ edit, value, users })) : [];
      }),
    );
  }
}

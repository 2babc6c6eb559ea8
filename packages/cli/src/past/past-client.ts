import { asZxid, type Zxid } from '@meerkat/protocol';
import { AdminClient, type AdminTarget, explained, isAbsence } from '../admin/admin-client.ts';
import { Members } from '../admin/members.ts';
import { cliLimits } from '../base/limits.ts';
import { findAdmin } from '../lookup/find-admin.ts';
import type { Use } from '../lookup/find-target.ts';
import type { TargetOptions } from '../lookup/target-options.ts';

/** The admin servers that `history` and `undo` ask. Each member keeps another part of the past. */
export class PastMembers {
  /** Begins with a member that serves, and asks the next if one is absent. */
  readonly client: AdminClient;
  readonly #members: Members;
  readonly #target: AdminTarget;
  #others: Promise<AdminClient[]> | undefined;

  private constructor(members: Members, target: AdminTarget) {
    this.#members = members;
    this.#target = target;
    this.client = this.#clientOf([members.chosen.url, ...target.urls]);
  }

  /** @throws AdminError */
  static async find(options: TargetOptions, use: Use = 'read'): Promise<PastMembers> {
    // A member that hangs must not take the long time limit of a search.
    const target = await findAdmin({ ...options, timeout: cliLimits.connectTimeoutMs / 1000 }, use);
    return new PastMembers(await Members.ask(target), target);
  }

  /** The admin servers that the command names, whichever of them answers. */
  get urls(): readonly string[] {
    return this.#target.urls;
  }

  /** Whether the ensemble has members that the command does not name. */
  get hasUnnamed(): boolean {
    const hosts = new Set(this.urls.map((url) => new URL(url).host));
    return hosts.size < this.#members.cluster.members.length;
  }

  /** Returns a client for each further member that serves. */
  others(): Promise<AdminClient[]> {
    this.#others ??= this.#members
      .others()
      .then((all) => all.map(({ url }) => this.#clientOf([url])));
    return this.#others;
  }

  #clientOf(urls: readonly string[]): AdminClient {
    return new AdminClient({ ...this.#target, urls, timeoutMs: cliLimits.pastTimeoutMs });
  }
}

/** Throws the failure of `history` or `undo`, with the advice of a failed request. */
export function failWithAdvice(error: unknown): never {
  const failure = explained(error);
  if (isAbsence(error) && failure instanceof Error)
    failure.message += ' Or pass --source with a zoo.cfg or a store.';
  throw failure;
}

/** Parses a zxid in the answer of a member. */
export function zxidOf(text: string): Zxid {
  return asZxid(Number(text));
}

import { Cluster } from '@meerkat/api';
import { isServing } from '@meerkat/api/text';
import { cliLimits } from '../base/limits.ts';
import { AdminClient, AdminError, type AdminTarget } from './admin-client.ts';

/** A member with its view of the ensemble. */
export interface Answer {
  readonly url: string;
  readonly cluster: Cluster;
}

/**
 * The members of an ensemble that answer. One that is cut off from the others answers too, but with
 * old sessions and locks, and without a leader. So a member that serves comes first.
 */
export class Members {
  /** The member that was chosen. */
  readonly chosen: Answer;
  /** The first one that has answered. */
  readonly first: Answer;
  readonly #target: AdminTarget;

  private constructor(target: AdminTarget, first: Answer, chosen: Answer) {
    this.#target = target;
    this.first = first;
    this.chosen = chosen;
  }

  /** @throws AdminError if no member answers */
  static async ask(target: AdminTarget, query: Freshness = {}): Promise<Members> {
    const first = await answerOf(target, query);
    if (serves(first.cluster)) return new Members(target, first, first);
    // In an outage, the answer must not wait long for machines that are gone.
    const hurried = { ...target, timeoutMs: cliLimits.otherMembersTimeoutMs };
    const [chosen = first] = await servingAfter(first, hurried, query);
    return new Members(target, first, chosen);
  }

  /** The view of the chosen member. */
  get cluster(): Cluster {
    return this.chosen.cluster;
  }

  /** A client that begins with the chosen member. */
  get client(): AdminClient {
    return new AdminClient({ ...this.#target, urls: [this.chosen.url, ...this.#target.urls] });
  }

  /** Returns the further members that serve. */
  others(): Promise<Answer[]> {
    return servingAfter(this.chosen, this.#target, {});
  }
}

type Freshness = { readonly fresh?: true };

async function answerOf(target: AdminTarget, query: Freshness): Promise<Answer> {
  const client = new AdminClient(target);
  const cluster = await client.get('/cluster', Cluster, query);
  return { url: client.url, cluster };
}

/** Asks the members that are listed after one, all at once. */
async function servingAfter(known: Answer, target: AdminTarget, query: Freshness) {
  const answers = await Promise.all(
    target.urls
      .slice(target.urls.indexOf(known.url) + 1)
      .map((url) => answerOf({ ...target, urls: [url] }, query).catch(noAnswer)),
  );
  const found = new Map([[known.cluster.selfId, known]]);
  for (const answer of answers) {
    if (answer && serves(answer.cluster) && !found.has(answer.cluster.selfId))
      found.set(answer.cluster.selfId, answer);
  }
  return [...found.values()].slice(1);
}

/** Whether the member with this view serves. */
export function serves(cluster: Cluster): boolean {
  return cluster.members.some(({ self, state }) => self && isServing(state));
}

/** Catches the failure of a member that may be left out. Throws other errors. */
export function noAnswer(error: unknown): null {
  if (error instanceof AdminError) return null;
  throw error;
}

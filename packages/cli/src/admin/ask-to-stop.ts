import { Cluster, ClusterMember } from '@meerkat/api';
import { type AdminClient, AdminError } from './admin-client.ts';

/** The question whether a member can stop. */
export interface StopQuestion {
  /** Its id or name; default: the member that is asked. */
  readonly member?: string | undefined;
  /** Whether it gets the permit with a yes. Default: true. */
  readonly permit?: boolean;
  readonly force?: boolean | undefined;
  readonly needsPermit?: boolean;
}

const refusals: readonly string[] = ['NOTSIGNEDIN', 'NOAUTH', 'FORBIDDEN'];

/**
 * Asks whether a member can stop, and gets the permit with a yes. A visitor that is not allowed
 * a permit gets only the answer, or with `force` or `needsPermit` a failure.
 *
 * @throws AdminError
 */
export async function askToStop(
  client: AdminClient,
  { member: wanted, permit, force, needsPermit }: StopQuestion,
): Promise<ClusterMember> {
  try {
    const body = { member: wanted, force };
    if (permit !== false) return await client.post('/cluster/restart-permit', ClusterMember, body);
  } catch (error) {
    const isRefused = error instanceof AdminError && refusals.includes(error.code);
    if (!isRefused || force || needsPermit) throw error;
  }
  const { members, selfId } = await client.get('/cluster', Cluster, { fresh: true });
  const member = members.find(({ id, name }) => [id, name].includes(wanted ?? selfId));
  if (member !== undefined) return member;
  const message = `There is no member ${wanted ?? selfId}.`;
  const hint = `The members are ${members.map(({ id, name }) => `${id} (${name})`).join(', ')}.`;
  throw new AdminError({ code: 'BADARGUMENTS', message, hint });
}

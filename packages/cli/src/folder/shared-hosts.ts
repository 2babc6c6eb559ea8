/** Members on the same host. They fail together, and are usually a repeated command or name. */
import { InitError } from './init-error.ts';
import { isLoopback, isSameHost, type Member } from './manifest.ts';

/**
 * Refuses a further voter on the host of another one, unless the ensemble is meant for one machine.
 *
 * @param members those before the new one
 * @throws InitError
 */
export function checkOwnHost({ host }: Member, members: readonly Member[]): void {
  // A member that is joining is an observer only until it has caught up.
  const twin = members.find(
    (other) => isSameHost(other.host, host) && (!other.isObserver || other.stage === 'joining'),
  );
  if (twin === undefined) return;
  if (areOnOneHost(members) && (members.length > 1 || isLoopback(host))) return;
  throw new InitError(
    `Cannot add ${host}: member ${twin.id} has that host, and both would fail together. Use another host, or first remove that member. For a second member there on purpose, name its ports: host:clientPort:quorumPort:electionPort`,
  );
}

/** Warns about hosts with several voters or observers, unless all members are on one host. */
export function sharedHostWarnings(members: readonly Member[]): string[] {
  if (areOnOneHost(members)) return [];
  return members.flatMap((member) => {
    const { host, isObserver = false } = member;
    const twins = members.filter(
      (other) => isSameHost(other.host, host) && (other.isObserver ?? false) === isObserver,
    );
    if (twins.length === 1 || twins[0] !== member) return [];
    const ids = twins.map(({ id }) => id).join(' and ');
    return `Warning: the ${isObserver ? 'observers' : 'voters'} ${ids} are on the same host, ${host}, and fail together. Unless you mean that, give each its own host.`;
  });
}

function areOnOneHost(members: readonly Member[]): boolean {
  return members.every(({ host }) => isSameHost(host, members[0]?.host ?? host));
}

/** Members on the same host. They fail together, and are usually a repeated command or name. */
import { isSameHost, type Member } from './manifest.ts';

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

import { errorText } from '@meerkat/protocol';
import type { PartitionGroup, TestEnsemble } from '@meerkat/testing';

/** The body of a request. */
export type ControlBody = Readonly<Record<string, unknown>>;

/** The status of the ensemble, which is the reply to every request. */
export interface ControlStatus {
  readonly connectString: string;
  readonly members: readonly {
    readonly index: number;
    readonly address: string;
    readonly state: string;
    readonly role: string | null;
    readonly dataDirectory: string | null;
  }[];
  readonly sessions: readonly {
    /** In hexadecimal, as in ZooKeeper's logs. */
    readonly id: string;
    readonly timeoutMs: number;
    /** Index of the member that the client is connected to. */
    readonly member: number | null;
  }[];
}

/** An action on the ensemble and the fields of its request body. */
interface Verb {
  readonly fields: readonly string[];
  run(ensemble: TestEnsemble, body: ControlBody): void | Promise<void>;
}

const member = ['member'];

/** The methods of `TestEnsemble` by their path. */
const controlVerbs: Readonly<Record<string, Verb>> = {
  '/expire-session': {
    fields: ['session'],
    run: (ensemble, { session }) => ensemble.expireSession(sessionIdOf(session)),
  },
  '/partition': {
    fields: ['groups'],
    run: (ensemble, { groups }) => ensemble.partition(groupsOf(groups)),
  },
  '/heal': { fields: [], run: (ensemble) => ensemble.heal() },
  '/pause': { fields: member, run: (ensemble, body) => ensemble.pause(memberOf(body)) },
  '/resume': { fields: member, run: (ensemble, body) => ensemble.resume(memberOf(body)) },
  '/kill': { fields: member, run: (ensemble, body) => ensemble.kill(memberOf(body)) },
  '/restart': { fields: member, run: (ensemble, body) => ensemble.restart(memberOf(body)) },
  '/ready': { fields: [], run: (ensemble) => ensemble.ready() },
  '/disconnect-clients': {
    fields: member,
    run: (ensemble, body) => ensemble.disconnectClients(memberOf(body)),
  },
  '/advance-time': {
    fields: ['ms'],
    run: (ensemble, { ms }) => {
      if (typeof ms !== 'number') throw invalidField('ms', ms, 'a number of milliseconds');
      return ensemble.advanceTime(ms);
    },
  },
};

/** The current status of the ensemble. */
export function statusOf(ensemble: TestEnsemble): ControlStatus {
  return {
    connectString: ensemble.connectString,
    members: ensemble.members.map(({ index, address, state, role, dataDirectory }) => {
      return { index, address, state, role, dataDirectory };
    }),
    sessions: ensemble.sessions().map((session) => {
      const id = `0x${BigInt.asUintN(64, session.id).toString(16)}`;
      return { id, timeoutMs: session.timeoutMs, member: session.member?.index ?? null };
    }),
  };
}

/**
 * Runs a verb.
 *
 * @throws ControlError when the body is invalid or the ensemble rejects the action
 */
export async function runVerb(
  ensemble: TestEnsemble,
  path: string,
  body: ControlBody,
): Promise<void> {
  const verb = requireVerb(path);
  const unknown = Object.keys(body).find((name) => !verb.fields.includes(name));
  if (unknown !== undefined) {
    const known = verb.fields.length === 0 ? 'no fields' : verb.fields.join(', ');
    throw new ControlError(
      400,
      `Cannot ${path.slice(1)}: the body has the unknown field ${unknown}, expected ${known}`,
    );
  }
  try {
    await verb.run(ensemble, body);
  } catch (error) {
    if (error instanceof ControlError) throw error;
    throw new ControlError(409, errorText(error));
  }
}

/** @throws ControlError when no verb has this path */
export function requireVerb(path: string): Verb {
  const verb = Object.hasOwn(controlVerbs, path) ? controlVerbs[path] : undefined;
  if (verb !== undefined) return verb;
  const known = Object.keys(controlVerbs).join(', ');
  throw new ControlError(
    404,
    `Cannot find ${path}: expected GET /status or POST to ${known}, /stop`,
  );
}

function memberOf(body: ControlBody): number | undefined {
  const index = body.member;
  if (index === undefined || Number.isInteger(index)) return index as number | undefined;
  throw invalidField('member', index, 'the index of a member, from 0');
}

function groupsOf(groups: unknown): readonly PartitionGroup[] {
  const isPart = (part: unknown): boolean => part === 'clients' || Number.isInteger(part);
  const isGroup = (group: unknown): boolean => Array.isArray(group) && group.every(isPart);
  if (Array.isArray(groups) && groups.every(isGroup)) return groups as PartitionGroup[];
  throw invalidField('groups', groups, 'an array of arrays of member indexes and "clients"');
}

/** Session ids are strings, since JSON parsers round numbers of 64 bits. */
function sessionIdOf(session: unknown): bigint {
  const isText = typeof session === 'string' && /^(0x[0-9a-f]{1,16}|-?\d{1,20})$/i.test(session);
  if (isText) return BigInt.asIntN(64, BigInt(session));
  throw invalidField('session', session, 'a session id as a string, "0x10000abcd0000" or decimal');
}

function invalidField(name: string, value: unknown, wanted: string): ControlError {
  const shown = JSON.stringify(value) ?? 'missing';
  return new ControlError(
    400,
    `Cannot handle the request: ${name} is ${shown}, expected ${wanted}`,
  );
}

/** An error reply of the control server, with its HTTP status. */
export class ControlError extends Error {
  override readonly name: string = 'ControlError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

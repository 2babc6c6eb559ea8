import type { TestContext } from 'node:test';
import type { AnySession, EndedSession } from '@meerkat/api';
import { connect, type ZooKeeper } from '@meerkat/client';
import { formatLong } from '@meerkat/protocol';
import { until } from '../until.ts';
import { RawConnection } from '../wire.ts';
import { ApiUser } from './api-user.ts';
import { request } from './http.ts';

/** Keys for a superuser, and for sessions that expire soon. */
export const sessionKeys = {
  'DigestAuthenticationProvider.superDigest': 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
  tickTime: 500,
  maxSessionTimeout: 60_000,
};

/** The header `Authorization` of that superuser. */
export const superuser = 'digest super:test';

/** Returns the answer to a GET below `/api/v1`, which must succeed. */
export function getApi<Body>(url: string, path: string, authorization?: string): Promise<Body> {
  const headers = authorization === undefined ? {} : { authorization };
  return new ApiUser(url, { headers }).get<Body>(path);
}

/** Closes a session as an operator, and returns the status. */
export async function deleteSession(
  url: string,
  id: string,
  authorization?: string,
): Promise<number> {
  const headers = authorization === undefined ? {} : { authorization };
  return (await request(`${url}/api/v1/sessions/${id}`, { method: 'DELETE', headers })).status;
}

/** Waits until a member knows that a session has ended. */
export function untilEnded(url: string, id: string): Promise<EndedSession> {
  return until(`session ${id} has ended`, async () => {
    const session = (await request(`${url}/api/v1/sessions/${id}`)).json<AnySession>();
    return session.state === 'ended' && session;
  });
}

/** Connects a client that is closed after the test. */
export async function openClient(
  t: TestContext,
  servers: string,
): Promise<{ zk: ZooKeeper; id: string }> {
  const zk = await connect(servers, { sessionTimeoutMs: 60_000 });
  t.after(() => zk.close());
  return { zk, id: `0x${zk.sessionId.toString(16)}` };
}

/** Opens a session that sends no pings and does not reconnect. */
export async function openSilent(
  t: TestContext,
  port: number,
  timeoutMs = 60_000,
): Promise<{ raw: RawConnection; id: string }> {
  const raw = await RawConnection.open(port);
  t.after(() => raw.destroy());
  const { sessionIdHi, sessionIdLo } = await raw.handshake({ timeoutMs });
  return { raw, id: formatLong(sessionIdHi, sessionIdLo) };
}

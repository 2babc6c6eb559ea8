import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { assert } from '@meerkat/protocol';
import { plainAddress } from '../../base/socket-addresses.ts';
import type { Visitor } from '../base/visitor.ts';

const visitors = new WeakMap<IncomingMessage, Visitor>();

/**
 * Determines the sender of a request.
 *
 * @param peer the other end of the connection, with the identity of its certificate
 * @param usesForwardedFor whether the last address of `X-Forwarded-For` replaces the peer's
 */
export function recordVisitor(
  request: IncomingMessage,
  peer: Visitor,
  usesForwardedFor: boolean,
): Visitor {
  const header = usesForwardedFor ? request.headers['x-forwarded-for'] : undefined;
  const address = header === undefined ? peer.address : forwardedAddress(String(header));
  const visitor = {
    address,
    port: peer.port,
    secure: peer.secure,
    ids: [{ scheme: 'ip', id: address }, ...peer.ids],
  };
  visitors.set(request, visitor);
  return visitor;
}

/** Returns the result of `recordVisitor`. */
export function visitorOf(request: IncomingMessage): Visitor {
  const visitor = visitors.get(request);
  assert(visitor !== undefined, 'every request has passed the listener');
  return visitor;
}

/**
 * A proxy appends the address that it sees to those that the visitor claims. A header without an
 * address must not result in the address, and the rights, of the proxy.
 */
function forwardedAddress(header: string): string {
  const last = header.slice(header.lastIndexOf(',') + 1).trim();
  return isIP(last) === 0 ? '0.0.0.0' : plainAddress(last);
}

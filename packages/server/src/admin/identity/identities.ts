import { hash, timingSafeEqual } from 'node:crypto';
import type { FastifyRequest } from 'fastify';
import { ApiError } from '../base/api-error.ts';
import { isLoopback, type Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import { visitorOf } from '../listener/visitors.ts';
import type { Credential } from './answers.ts';
import { SignIns } from './sign-ins.ts';

/**
 * Finds the identities of a request: from its certificate, and from its header, or else its cookie,
 * or else the key of the local superuser.
 */
export class Identities {
  readonly signIns: SignIns = new SignIns(() => performance.now());
  readonly #admin: Admin;

  constructor(admin: Admin) {
    this.#admin = admin;
  }

  /**
   * Returns the visitor with all identities. An unknown or expired cookie adds none.
   *
   * @throws ApiError AUTHFAILED if the header or the certificate is refused
   */
  async identify(request: FastifyRequest): Promise<Visitor> {
    const peer = visitorOf(request.raw);
    const credential = headerCredential(request);
    const signIn = credential === null ? this.signIns.find(tokenOf(request), peer) : undefined;
    if (signIn !== undefined) return { ...peer, ids: signIn.ids };
    const visitor = await this.prove(request, credential);
    if (credential !== null || !this.#hasLocalKey(request, peer)) return visitor;
    return { ...visitor, ids: [...visitor.ids, { scheme: 'super', id: '' }] };
  }

  /** Like `identify`, with a credential in place of header and cookie. */
  async prove(request: FastifyRequest, credential: Credential | null): Promise<Visitor> {
    const peer = visitorOf(request.raw);
    if (credential === null && peer.ids.length === 1) return peer;
    const ids = await this.#admin.main.ask('identify', peer, credential);
    return { ...peer, ids, ...(credential !== null && { scheme: credential.scheme }) };
  }

  /**
   * Returns a text that changes with each sign-in, its end, the certificate and the local key. It
   * reveals no password, and stays the same across restarts and members while nobody is signed in.
   */
  tagOf(request: FastifyRequest): string {
    const peer = visitorOf(request.raw);
    const token = this.signIns.find(tokenOf(request), peer) && tokenOf(request);
    const schemes = request.visitor.ids.map(({ scheme }) => scheme);
    return hash('sha256', JSON.stringify([token, peer.ids.slice(1), schemes]), 'base64url');
  }

  /** Returns the credential that a connection needs to get the identities of a request. */
  credentialOf(request: FastifyRequest): Credential | null {
    const signIn = this.signIns.find(tokenOf(request), visitorOf(request.raw));
    return headerCredential(request) ?? signIn?.credential ?? null;
  }

  /** The key of an earlier run is no error: a browser still has it after a restart. */
  #hasLocalKey({ headers }: FastifyRequest, { address }: Visitor): boolean {
    const { localKey } = this.#admin.settings;
    const sent = headers['meerkat-local-key'];
    if (localKey === null || typeof sent !== 'string' || !isLoopback(address)) return false;
    const [given, expected] = [Buffer.from(sent), Buffer.from(localKey)];
    return given.length === expected.length && timingSafeEqual(given, expected);
  }
}

/** Returns the value of the sign-in cookie; '' if there is none. */
export function tokenOf(request: FastifyRequest): string {
  const prefix = `${cookieName(request)}=`;
  const cookies = request.headers.cookie?.split(/;\s*/) ?? [];
  return cookies.find((cookie) => cookie.startsWith(prefix))?.slice(prefix.length) ?? '';
}

/**
 * Cookies ignore ports, and the members on one host, or tunnels to them, differ in nothing else.
 */
export function cookieName({ port, socket }: FastifyRequest): string {
  return `meerkat-${port || socket.localPort}`;
}

/** Parses ZooKeeper's form of the header: a scheme, a space, and the credentials as they are. */
function headerCredential({ headers: { authorization } }: FastifyRequest): Credential | null {
  // Browsers send these two by themselves, for a proxy in front of the server.
  if (authorization === undefined || /^(Basic|Negotiate) /.test(authorization)) return null;
  const [, scheme, auth = ''] = /^([\w.-]+)(?: (.*))?$/s.exec(authorization) ?? [];
  // Node decodes headers as Latin-1.
  if (scheme !== undefined) return { scheme, auth: new Uint8Array(Buffer.from(auth, 'latin1')) };
  throw new ApiError(
    'AUTHFAILED',
    'The header Authorization does not begin with a scheme.',
    'Send "Authorization: digest user:password".',
  );
}

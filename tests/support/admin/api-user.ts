import assert from 'node:assert/strict';
import type { ErrorBody } from '@meerkat/api';
import { type Acl, parsePerms } from '@meerkat/client';
import { digestId } from '../clients.ts';
import { type HttpResponse, type RequestOptions, request } from './http.ts';

/** Sends requests to `/api/v1`, each with the same credential, certificate or address. */
export class ApiUser {
  readonly url: string;
  readonly options: RequestOptions;

  /** @param url that of the admin server */
  constructor(url: string, options: RequestOptions = {}) {
    this.url = url;
    this.options = options;
  }

  /** Returns a user with further options and headers. */
  with(options: RequestOptions): ApiUser {
    const headers = { ...this.options.headers, ...options.headers };
    return new ApiUser(this.url, { ...this.options, ...options, headers });
  }

  /** Returns a user that sends `user:password`. */
  as(credential: string): ApiUser {
    return this.with({ headers: { authorization: `digest ${credential}` } });
  }

  send(method: string, path: string, options: RequestOptions = {}): Promise<HttpResponse> {
    return request(`${this.url}/api/v1${path}`, this.with({ method, ...options }).options);
  }

  /** Returns the body of a GET, which must succeed. */
  get<Body>(path: string): Promise<Body> {
    return accepted<Body>(this.send('GET', path));
  }

  create(path: string, json: object = { data: '' }): Promise<HttpResponse> {
    return this.send('PUT', `/znodes${path}`, { json, headers: { 'if-none-match': '*' } });
  }

  set(path: string, data: string, version = '*'): Promise<HttpResponse> {
    return this.send('PUT', `/znodes${path}`, { json: { data }, headers: { 'if-match': version } });
  }

  delete(path: string, version = '*'): Promise<HttpResponse> {
    return this.send('DELETE', `/znodes${path}`, { headers: { 'if-match': version } });
  }

  import(query: string, body: string): Promise<HttpResponse> {
    const headers = { 'content-type': 'application/x-ndjson' };
    return this.send('POST', `/import?${query}`, { body, headers });
  }
}

/** Checks the status of a response, and returns its body. */
export async function accepted<Body>(sent: Promise<HttpResponse>, status = 200): Promise<Body> {
  const response = await sent;
  assert.equal(response.status, status, response.text);
  return response.json<Body>();
}

/** Checks the status and the code of a failure, and returns its body. */
export async function refused(
  sent: Promise<HttpResponse>,
  status: number,
  code: string,
): Promise<ErrorBody> {
  const error = await accepted<ErrorBody>(sent, status);
  assert.equal(error.code, code, error.message);
  return error;
}

/** Returns an ACL for `user:password` alone. */
export function aclFor(credential: string, permissions = 'cdrwa'): Acl {
  return [{ scheme: 'digest', id: digestId(credential), perms: parsePerms(permissions) }];
}

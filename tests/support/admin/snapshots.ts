import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import type { ZooKeeper } from '@meerkat/client';
import { request } from './http.ts';
import { asSuperuser } from './superuser.ts';

export function snapshot(url: string, headers: Record<string, string> = asSuperuser) {
  return request(`${url}/commands/snapshot`, { headers });
}

export function restore(
  url: string,
  body: Uint8Array,
  headers: Record<string, string> = asSuperuser,
) {
  return request(`${url}/commands/restore`, { method: 'POST', body, headers });
}

export async function namesOf(zk: ZooKeeper): Promise<string[]> {
  return (await zk.getChildren('/')).toSorted();
}

export function previousFilesIn(dataDirectory: string): string {
  return readdirSync(dataDirectory).find((name) => name.startsWith('before-')) ?? assert.fail();
}

/** Tries a key at the ports of a member of `meerkat init`. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import { JuteWriter, writeConnectRequest } from '@meerkat/protocol';
import { request } from '../admin/http.ts';
import type { InitEnsemble } from './init-ensemble.ts';

export type Keys = Record<'ca' | 'cert' | 'key', string>;

/** The present keys of a member's machine: those of its tools, and those for other members. */
export function keysOfMachine(machine: string): { tools: Keys; member: Keys } {
  const read = (name: string): string => readFileSync(join(machine, name), 'utf8');
  const keys = (own: string, ca: string) => ({ ca: read(ca), cert: read(own), key: read(own) });
  return {
    tools: keys('tools.pem', 'clients-ca.pem'),
    member: keys('member.pem', 'members-ca.pem'),
  };
}

/** Completes a TLS handshake. */
export async function dial(port: number, keys: Keys): Promise<TLSSocket> {
  const socket = connect({ host: '127.0.0.1', port, ...keys }).on('error', () => {});
  await once(socket, 'secureConnect');
  return socket.resume();
}

/** Returns the doors for clients that a key opens. */
export async function openDoors(ensemble: InitEnsemble, id: number, keys: Keys): Promise<string[]> {
  const api = `https://127.0.0.1:${ensemble.adminPort(id)}`;
  const isServed = async (path: string) => (await request(api + path, keys)).status === 200;
  const doors = {
    session: await isAnswered(ensemble.clientPort(id), keys, connectRequest()),
    word: await isAnswered(ensemble.clientPort(id), keys, Buffer.from('cons')),
    api: await isServed('/api/v1/znodes/'),
    cluster: await isServed('/api/v1/cluster'),
    command: await isServed('/commands/connections'),
  };
  return Object.entries(doors).flatMap(([door, isOpen]) => (isOpen ? door : []));
}

export const allDoors: readonly string[] = ['session', 'word', 'api', 'cluster', 'command'];

/** Whether a leader lets a server outside its configuration begin to copy its data. */
export async function admitsObserver(ensemble: InitEnsemble, keys: Keys): Promise<boolean> {
  const packet = new JuteWriter();
  packet.writeInt(observerInfo);
  for (const half of [0, 0]) packet.writeInt(half);
  // The id 99, the version of the protocol, and that of its configuration.
  packet.writeInt(20);
  for (const part of [0, 99, 0x10000, 0, 0]) packet.writeInt(part);
  packet.writeInt(-1);
  const ports = [...ensemble.members.keys()].map((id) => ensemble.ports[id - 1]?.[1] ?? 0);
  const answers = ports.map((port) => isAnswered(port, keys, packet.toBytes()).catch(() => false));
  return (await Promise.all(answers)).includes(true);
}

const observerInfo = 16;

async function isAnswered(port: number, keys: Keys, bytes: Uint8Array): Promise<boolean> {
  const socket = await dial(port, keys);
  socket.write(bytes);
  return new Promise<boolean>((resolve) => {
    socket.once('data', () => resolve(true)).once('close', () => resolve(false));
  }).finally(() => socket.destroy());
}

function connectRequest(): Uint8Array {
  const writer = new JuteWriter();
  const frame = writer.beginFrame();
  writeConnectRequest(writer, {
    protocolVersion: 0,
    lastZxidSeen: 0,
    timeOut: 4000,
    sessionIdHi: 0,
    sessionIdLo: 0,
    passwd: new Uint8Array(16),
    readOnly: false,
  });
  writer.endFrame(frame);
  return writer.toBytes();
}

import type { DiskOperation, SimulatedPeerNetwork } from '@meerkat/world';
import type { MemberWorld } from '../members/member-world.ts';

/**
 * Adds to the trace of a world everything that its members do to their networks and disks. Two
 * builds with the same hash then send and write the same bytes at the same times. It only observes,
 * so the run stays the same. Call it before the members start.
 */
export function traceTraffic(world: MemberWorld): void {
  const { fabric, members } = world;
  for (const member of members) {
    member.onDiskOperation = (operation) => {
      world.logEvent(`${member.id} disk: ${describeOperation(operation)}`);
    };
  }
  // Each life of a member has a network of its own.
  const networkOf = fabric.networkOf.bind(fabric);
  fabric.networkOf = (host, clock) => {
    const network = networkOf(host, clock);
    const id = members.find((member) => member.host === host)?.id;
    if (id !== undefined) traceNetwork(network, (text) => world.logEvent(`${id} network: ${text}`));
    return network;
  };
}

/** Wraps the methods, so that the playground's bundles need no hooks for them. */
function traceNetwork(network: SimulatedPeerNetwork, log: (text: string) => void): void {
  const listen = network.listen.bind(network);
  network.listen = (address, events) => {
    const id = listen(address, events);
    log(`#${id} listens on ${address.port}`);
    return id;
  };
  const stopListening = network.stopListening.bind(network);
  network.stopListening = (id) => {
    log(`#${id} stops listening`);
    stopListening(id);
  };
  const dial = network.dial.bind(network);
  network.dial = (target, timeoutMs, events) => {
    const id = dial(target, timeoutMs, events);
    log(`#${id} dials ${target.host}:${target.port} for ${timeoutMs} ms`);
    return id;
  };
  const accept = network.accept.bind(network);
  network.accept = (listener, end, stream, from) => {
    log(`#${end.id} accepts ${from.host}:${from.port} on ${listener.port}`);
    accept(listener, end, stream, from);
  };
  const send = network.send.bind(network);
  network.send = (id, bytes, start, end) => {
    log(`#${id} sends ${describeBytes(bytes.subarray(start, end))}`);
    return send(id, bytes, start, end);
  };
  const forgetEnd = network.forgetEnd.bind(network);
  network.forgetEnd = (end, reason) => {
    log(`#${end.id} ends: ${reason}`);
    forgetEnd(end, reason);
  };
}

function describeOperation({ kind, path, target, bytes }: DiskOperation): string {
  const where = target === undefined ? path : `${path} ${target}`;
  return bytes === undefined ? `${kind} ${where}` : `${kind} ${where}, ${describeBytes(bytes)}`;
}

/** The length and the FNV-1a hash, which changes with any single byte. */
function describeBytes(bytes: Uint8Array): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
  return `${bytes.length} bytes ${(hash >>> 0).toString(16)}`;
}

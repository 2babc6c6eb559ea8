/** A member (`zk3`) or a client (`orders`). */
export type NodeName = string;

/** The name of the member with this id. */
export function memberName(id: number): NodeName {
  return `zk${id}`;
}

/** The id in the name of a member; null for a client. */
export function memberIdOf(name: NodeName): number | null {
  return /^zk\d+$/.test(name) ? Number(name.slice(2)) : null;
}

/** Whether a client may have this name: up to 16 letters, digits and hyphens, unlike a member's. */
export function isClientName(name: string): boolean {
  return /^[a-z][a-z\d-]{0,15}$/i.test(name) && !/^(zk|host)\d+$/.test(name);
}

/** The epoch of a zxid: its upper 32 bits. */
export function epochOf(zxid: number): number {
  return Math.floor(zxid / 2 ** 32);
}

/** The number of a change within its epoch: the lower 32 bits of its zxid. */
export function counterOf(zxid: number): number {
  return zxid % 2 ** 32;
}

/** A zxid as `epoch.counter`: `1.10` is change 10 of epoch 1. */
export function zxidText(zxid: number): string {
  return zxid <= 0 ? '0.0' : `${epochOf(zxid)}.${counterOf(zxid)}`;
}

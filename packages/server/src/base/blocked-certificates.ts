import type { Socket } from 'node:net';
import type { Rule } from '@meerkat/engine';

/**
 * The certificates of removed users and members, by `clientOfCertificate`. They stay valid, so each
 * port has to refuse them, although a member's certificate may be a superuser's.
 */
export class BlockedCertificates {
  #clients: ReadonlySet<string> = new Set();
  readonly #open = new Map<Socket, string>();

  has(client: string | undefined): boolean {
    return client !== undefined && this.#clients.has(client);
  }

  /** Closes a socket as soon as a later `replace` blocks its certificate. */
  watch(socket: Socket, client: string | undefined): void {
    if (client === undefined || socket.destroyed) return;
    this.#open.set(socket, client);
    socket.once('close', () => this.#open.delete(socket));
  }

  replace(clients: readonly string[]): void {
    this.#clients = new Set(clients);
    for (const [socket, client] of this.#open) if (this.has(client)) socket.destroy();
  }
}

/** Returns the certificates that rules block without an end. */
export function removedClients(rules: readonly Rule[]): string[] {
  return rules.flatMap((rule) => {
    const isForGood = rule.kind === 'block' && rule.untilMs === undefined;
    return isForGood && /^(x509|member):/.test(rule.client) ? rule.client : [];
  });
}

/** The reason for a refusal, for the log. */
export function blockedReason(client: string | undefined): string {
  return `a rule blocks its certificate as ${client}. ${blockRemedy(client)}`;
}

export function blockRemedy(client: string | undefined): string {
  return client?.startsWith('member:')
    ? 'A member with that certificate was removed or replaced. Use the files of the latest ensemble folder, or add the machine again with `meerkat member add`'
    : 'A superuser can see and remove it with `meerkat rules`';
}

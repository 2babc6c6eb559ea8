import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { ticketLimits } from '../base/limits.ts';
import {
  type CredentialStore,
  GssContext,
  type KerberosLogin,
  type KerberosTarget,
} from './gss-context.ts';
import { destroyTicketCache } from './kerberos-setup.ts';

/**
 * The ticket of a client with a keytab for one server. **An exchange waits for the KDC only if
 * there is no valid ticket.** The next one is fetched in the background, after half of its life.
 *
 * The library would renew it within an exchange, drop the valid one for that, and keep a refused
 * one. So each ticket has a cache of its own, and exchanges get no keytab.
 */
export class KeytabTicket {
  static readonly #all = new Map<string, KeytabTicket>();
  readonly #login: KeytabLogin;
  readonly #target: KerberosTarget;
  /** When a ticket was last replaced after a failure. */
  #replacedMs = 0;
  #current: Ticket | null = null;
  #fetching: Promise<Ticket> | null = null;

  /** Returns the ticket that all exchanges of this process with that server share. */
  static of(login: KeytabLogin, target: KerberosTarget): KeytabTicket {
    const key = JSON.stringify([login.principal, login.keytab, target]);
    const ticket = KeytabTicket.#all.get(key) ?? new KeytabTicket(login, target);
    KeytabTicket.#all.set(key, ticket);
    return ticket;
  }

  private constructor(login: KeytabLogin, target: KerberosTarget) {
    this.#login = login;
    this.#target = target;
  }

  /** Waits until `store` has a valid ticket. @throws SaslError */
  async prepare(): Promise<void> {
    const [ticket, nowMs] = [this.#current, Date.now()];
    if (ticket === null || nowMs >= ticket.endMs) return void (await this.#fetch());
    if (nowMs >= ticket.renewMs) {
      ticket.renewMs = nowMs + ticketLimits.retryMs;
      if (ticket.mayBeRefused) this.#replacedMs = nowMs;
      // The valid ticket stays if that fails.
      this.#fetch().catch(() => {});
    }
    if (!ticket.mayBeRefused || this.#fetching === null) return;
    const patience = delay(ticketLimits.replacementWaitMs, null, { ref: false });
    await Promise.race([this.#fetching.catch(() => {}), patience]);
    ticket.mayBeRefused = false;
  }

  get store(): CredentialStore {
    return { ccache: this.#current?.cache ?? noEntries, client_keytab: noEntries };
  }

  /**
   * Replaces a ticket before its next use, because its exchange has failed. A server that refuses
   * it may just close the connection, so it stays in use while no KDC answers.
   */
  onFailed({ ccache }: CredentialStore): void {
    const ticket = this.#current;
    if (ticket === null || ticket.cache !== ccache) return;
    ticket.mayBeRefused = true;
    ticket.renewMs = Math.min(ticket.renewMs, this.#replacedMs + ticketLimits.replacementPauseMs);
  }

  #fetch(): Promise<Ticket> {
    this.#fetching ??= this.#askKdc().finally(() => {
      this.#fetching = null;
    });
    return this.#fetching;
  }

  async #askKdc(): Promise<Ticket> {
    const cache = `MEMORY:meerkat ${randomUUID()}`;
    const store = { ccache: cache, client_keytab: this.#login.keytab };
    const context = new GssContext('kdc', this.#login.principal, () => store);
    let unused: string | undefined = cache;
    try {
      await context.initiate(this.#target, new Uint8Array(0));
      const [nowMs, { lifeMs }] = [Date.now(), context];
      const endMs = nowMs + lifeMs - Math.min(ticketLimits.marginMs, lifeMs / 4);
      unused = this.#current?.cache;
      this.#current = { cache, endMs, renewMs: nowMs + lifeMs / 2, mayBeRefused: false };
      return this.#current;
    } finally {
      context.close();
      if (unused !== undefined)
        void GssContext.afterClientSteps(destroyTicketCache.bind(null, unused));
    }
  }
}

type KeytabLogin = Pick<KerberosLogin, 'principal'> & { readonly keytab: string };

/** Its times are those of the wall clock, as in Kerberos. */
interface Ticket {
  readonly cache: string;
  readonly endMs: number;
  renewMs: number;
  mayBeRefused: boolean;
}

const noEntries = 'MEMORY:meerkat empty';

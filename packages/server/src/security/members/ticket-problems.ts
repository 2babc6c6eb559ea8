import { errorText, type SaslClientStep } from '@meerkat/protocol';
import type { SaslMechanism } from '@meerkat/security/sasl';
import { serverLimits } from '../../base/limits.ts';

/**
 * Notes for which members this one gets no Kerberos ticket. The engine sees only that a dial has
 * ended, and would blame the other side.
 */
export class TicketProblems {
  /** By principal. A request without an answer is no problem at first. */
  readonly #requests = new Map<
    string,
    { readonly sinceMs: number; text?: string; endMs: number }
  >();

  /** The reason for one of them; null if there is none. */
  get first(): string | null {
    const nowMs = performance.now();
    for (const [principal, { sinceMs, text, endMs }] of this.#requests) {
      if (nowMs > endMs) this.#requests.delete(principal);
      else if (text !== undefined) return text;
      else if (nowMs - sinceMs > patienceMs) return `no KDC has answered for ${principal}`;
    }
    return null;
  }

  /** Returns an exchange whose first step, which needs the ticket, is observed. */
  observe(principal: string, client: Client): Client {
    let isFirst = true;
    let isClosed = false;
    const requestTicket = async (token: Uint8Array): Promise<SaslClientStep> => {
      const request = this.#requests.get(principal) ?? { sinceMs: performance.now(), endMs: 0 };
      request.endMs = performance.now() + memoryMs;
      this.#requests.set(principal, request);
      try {
        const step = await client.step(token);
        this.#requests.delete(principal);
        return step;
      } catch (error) {
        if (!isClosed) request.text = errorText(error);
        throw error;
      }
    };
    return {
      step(token) {
        const step = isFirst ? requestTicket(token) : client.step(token);
        isFirst = false;
        return step;
      },
      close() {
        isClosed = true;
        client.close();
      },
    };
  }
}

type Client = SaslMechanism<SaslClientStep>;

const { patienceMs, memoryMs } = serverLimits.ticketProblems;

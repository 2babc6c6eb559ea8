import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { askMember } from './ask-member.ts';
import type { InquiryResult } from './inquiry.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Endpoint, MemberPlace } from './member-places.ts';
import {
  bareReport,
  type MemberReport,
  parseCommands,
  parseMntr,
  parseReport,
  parseSrvr,
} from './member-report.ts';

/**
 * Asks other members for their reports during one survey: by an inquiry, or else as a client. The
 * answer to `srvr` does not say which member it comes from, so the probe makes sure that no server
 * counts as two members.
 */
export class MemberProbe {
  readonly #facts: MemberFacts;
  readonly #settings: ProbeSettings;
  /** The member that was reached at each address. */
  readonly #reached = new Map<string, number>();

  readonly #inquire: Inquire | null;

  constructor(facts: MemberFacts, settings: ProbeSettings, inquire: Inquire | null = null) {
    this.#inquire = inquire;
    this.#facts = facts;
    this.#settings = settings;
  }

  /** Asks a member that takes no inquiry at its client port, or at its admin port. */
  async ask({ id, client, admin }: MemberPlace): Promise<MemberReport> {
    const result = (await this.#inquire?.(id)) ?? 'unsupported';
    let report = unknown;
    if (result === 'unreachable') report = bareReport('unreachable');
    else if (result !== 'unsupported') report = parseReport(result.answer);
    else if (client !== null) report = await this.#askWords(id, client);
    else if (admin !== null) report = await this.#askCommands(id, admin);
    const isOther = (report.figures.get('meerkat_server_id') ?? id) !== id;
    return isOther || report.state === 'standalone' ? unknown : report;
  }

  async #askWords(id: number, client: Endpoint): Promise<MemberReport> {
    const srvr = await askMember(client, 'srvr');
    if (srvr === null) return bareReport('unreachable');
    const { clientHost, clientPort } = this.#facts;
    const mayBeOwn = isOwn(srvr.from, clientHost, clientPort);
    if (!this.#claim(srvr.from, id)) return unknown;
    const report = parseSrvr(srvr.text);
    if (report.zxid === null) return mayBeOwn ? unknown : report;
    const mntr = await askMember(srvr.from, 'mntr');
    if (mntr === null) return bareReport('unreachable');
    const figures = new Map([...parseMntr(mntr.text), ...report.figures]);
    if (mayBeOwn && !figures.has('meerkat_server_id')) return unknown;
    // The connection of the word itself is no client.
    figures.set(
      'num_alive_connections',
      Math.max(0, (figures.get('num_alive_connections') ?? 0) - 1),
    );
    return { ...report, figures };
  }

  async #askCommands(id: number, admin: Endpoint): Promise<MemberReport> {
    const { commandPath, ports } = this.#settings;
    const get = (command: string) =>
      askMember(admin, `GET ${commandPath}/${command} HTTP/1.0\r\nHost: localhost\r\n\r\n`);
    const [stats, monitor] = await Promise.all([get('server_stats'), get('monitor')]);
    // Its admin server may be off or listen on loopback, so silence says nothing about the member.
    if (stats === null || monitor === null) return unknown;
    const ownHost = ports.find(({ kind }) => kind === 'admin')?.host ?? null;
    if (isOwn(stats.from, ownHost, admin.port) || !this.#claim(stats.from, id)) return unknown;
    const report = parseCommands(stats.text, monitor.text);
    return report.state === 'unreachable' ? unknown : report;
  }

  #claim({ host, port }: Endpoint, id: number): boolean {
    const key = `${host} ${port}`;
    if (!this.#reached.has(key)) this.#reached.set(key, id);
    return this.#reached.get(key) === id;
  }
}

/** The settings of this server's admin thread. Those of other members are assumed to be alike. */
interface ProbeSettings {
  readonly commandPath: string;
  readonly ports: readonly { readonly kind: 'admin' | 'metrics'; readonly host: string }[];
}

type Inquire = (id: number) => Promise<InquiryResult>;

/** Whether an address may lead to this server, which listens at `host` and `port`. */
function isOwn(reached: Endpoint, host: string | null, port: number | null): boolean {
  if (reached.port !== port) return false;
  if (host !== null && isIP(host) === 4 && host !== '0.0.0.0') return reached.host === host;
  const local = Object.values(networkInterfaces()).flat();
  return reached.host.startsWith('127.') || local.some((each) => each?.address === reached.host);
}

const unknown = bareReport('unknown');

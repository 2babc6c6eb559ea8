import { get } from 'node:http';
import type { MemberState } from '@meerkat/api';
import {
  bracketed,
  parseQuorumConfig,
  type QuorumConfig,
  QuorumConfigError,
} from '@meerkat/engine';
import { askWord, parseMntr, parseSrvr } from '@meerkat/server/members';
import type { Dial, HostAndPort } from '../../../base/dial.ts';
import { probeLimits } from './limits.ts';

/** The answers of a server to four-letter words. Null means that it has not told. */
export interface MemberAnswers {
  /** Its client port, as `host:port`. */
  readonly address: string | null;
  /** `unknown` when it could not be asked. */
  readonly state: MemberState;
  /** Why it is unreachable, as in `ECONNREFUSED`. */
  readonly failure: string | null;
  /** Why the files of the voters keep it from serving, in its own words. */
  readonly waitText: string | null;
  /** Whether it has told that it runs with `acceptLossAutomatically`. */
  readonly acceptsLoss: boolean;
  readonly version: string | null;
  readonly zxid: number | null;
  /** The size of its data; 0 if it has not told. */
  readonly dataBytes: number;
  /** Its `myid`. */
  readonly claimedId: number | null;
  readonly quorum: QuorumConfig | null;
  /** Its answer to `conf`. */
  readonly conf: string;
  /** Recent digests of its tree, by zxid. */
  readonly digests: ReadonlyMap<number, string> | null;
  readonly clock: ClockOffset | null;
  /** The origin of Meerkat's HTTP API. */
  readonly adminUrl: string | null;
}

/** The lead of a clock over that of this machine, and the uncertainty of the measurement. */
export interface ClockOffset {
  readonly aheadMs: number;
  readonly errorMs: number;
}

/** The answers of a member without a known client address. */
export const notAsked: MemberAnswers = {
  address: null,
  state: 'unknown',
  failure: null,
  waitText: null,
  acceptsLoss: false,
  version: null,
  zxid: null,
  dataBytes: 0,
  claimedId: null,
  quorum: null,
  conf: '',
  digests: null,
  clock: null,
  adminUrl: null,
};

/**
 * Asks a server, which may be Java's.
 *
 * @param admin the expected place of its admin server; null if that is off
 */
export async function askMember(
  client: HostAndPort,
  dial: Dial,
  admin: HostAndPort | null,
): Promise<MemberAnswers> {
  const address = addressText(client);
  let failure = 'no valid answer to srvr';
  const ask = (word: string) =>
    askWord(dial(client), word).catch((error: NodeJS.ErrnoException) => {
      failure = error.code ?? error.message;
      return '';
    });
  const summary = await ask('srvr');
  const { state, version, zxid } = parseSrvr(summary);
  if (state === 'unreachable') return { ...notAsked, address, state, failure };
  const sentMs = Date.now();
  const figures = parseMntr(await ask('mntr'));
  const clock =
    offsetOf(figures.get('meerkat_wall_clock_ms'), sentMs) ?? (admin && (await askDate(admin)));
  const conf = await ask('conf');
  const id = /^serverId=(\d+)$/m.exec(conf)?.[1] ?? figures.get('meerkat_server_id');
  const port = figures.get('meerkat_admin_port') ?? admin?.port;
  const scheme = figures.get('meerkat_admin_https') === 1 ? 'https' : 'http';
  const hasApi = port !== undefined && /meerkat/i.test(version ?? '');
  return {
    address,
    state,
    failure: null,
    waitText: /^Waiting: (.*)$/m.exec(summary)?.[1] ?? null,
    acceptsLoss: figures.get('meerkat_accepts_loss') === 1,
    version,
    zxid,
    dataBytes: figures.get('meerkat_data_bytes') ?? figures.get('approximate_data_size') ?? 0,
    claimedId: id === undefined ? null : Number(id),
    quorum: quorumIn(conf),
    conf,
    digests: digestsIn(await ask('hash')),
    clock,
    adminUrl: hasApi ? `${scheme}://${addressText({ ...(admin ?? client), port })}` : null,
  };
}

/** Returns `host:port`. */
export function addressText({ host, port }: HostAndPort): string {
  return `${bracketed(host)}:${port}`;
}

/** A remote clock was read at some moment since `sentMs`, and rounded down to its resolution. */
function offsetOf(
  remoteMs: number | undefined,
  sentMs: number,
  resolutionMs = 1,
): ClockOffset | null {
  if (remoteMs === undefined || Number.isNaN(remoteMs)) return null;
  const tripMs = Date.now() - sentMs;
  return {
    aheadMs: remoteMs + resolutionMs / 2 - (sentMs + tripMs / 2),
    errorMs: (tripMs + resolutionMs) / 2,
  };
}

/** A Java server shows its time only in the `Date` header of its admin server. */
function askDate(admin: HostAndPort): Promise<ClockOffset | null> {
  const sentMs = Date.now();
  const signal = AbortSignal.timeout(probeLimits.timeoutMs);
  return new Promise((resolve) => {
    get({ ...admin, path: '/commands/ruok', signal, agent: false }, (response) => {
      resolve(offsetOf(Date.parse(response.headers.date ?? ''), sentMs, 1000));
      response.destroy();
    }).on('error', () => resolve(null));
  });
}

function quorumIn(conf: string): QuorumConfig | null {
  const [, lines] = conf.split(/^membership: *$/m);
  try {
    return lines === undefined ? null : parseQuorumConfig(lines);
  } catch (error) {
    if (error instanceof QuorumConfigError) return null;
    throw error;
  }
}

function digestsIn(text: string): Map<number, string> | null {
  const lines = [...text.matchAll(/^([\da-f]+): (-?\d+)$/gm)];
  if (lines.length === 0 && text !== '') return null;
  return new Map(lines.map(([, zxid, digest = '']) => [Number(`0x${zxid}`), digest]));
}

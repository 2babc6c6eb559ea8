import { isIP, SocketAddress } from 'node:net';
import { isRefusal } from '../../members/ask-member.ts';
import type { SampledSession } from '../inquiries/questions.ts';

/** The facts that `cons` has about a session. */
export type ListedSession = Omit<SampledSession, 'users' | 'silentMs' | 'ephemerals' | 'watches'>;

/**
 * Reads the answer of a Java or Meerkat member to `cons`. A member that does not serve has no
 * clients. Returns the reason if the text is no complete list.
 */
export function parseCons(
  text: string,
  memberId: string,
): ListedSession[] | 'not-allowed' | 'no-answer' {
  if (isRefusal(text)) return 'not-allowed';
  if (text.startsWith('This ZooKeeper instance is not currently serving')) return [];
  if (!/\)\r?\n\r?\n$/.test(text.slice(-5))) return 'no-answer';
  return text.split('\n').flatMap((line) => parseLine(line, memberId) ?? []);
}

/** ` /10.0.3.7:4711[1](queued=0,recved=2,sent=2,sid=0x1a,lop=PING,est=…,to=30000,…)` */
function parseLine(line: string, memberId: string): ListedSession | null {
  const [, host = '', port, list = ''] = connectionLine.exec(line) ?? [];
  const fields = new URLSearchParams(list.replaceAll(',', '&'));
  const number = (name: string): number | null => {
    const text = fields.get(name) ?? '';
    return /^\d{1,15}$/.test(text) ? Number(text) : null;
  };
  const id = fields.get('sid') ?? '';
  const timeoutMs = number('to');
  if (!/^0x[0-9a-f]{1,16}$/.test(id) || timeoutMs === null || isIP(host) === 0) return null;
  const family = isIP(host) === 6 ? 'ipv6' : 'ipv4';
  const operation = fields.get('lop');
  return {
    // Id and address are new strings: a part of the answer would keep all of it in memory.
    id: `0x${BigInt(id).toString(16)}`,
    address: new SocketAddress({ address: host, family }).address,
    port: Number(port),
    state: 'connected',
    memberId,
    timeoutMs,
    connectedAtMs: number('est'),
    lastOperation: operation === 'NA' ? null : operation,
    received: number('recved'),
    latencyMs: number('avglat'),
    outstandingRequests: number('queued'),
  };
}

/** Java puts a host name before the slash if it knows one, and has brackets since version 14. */
const connectionLine = /^ [^/]*\/\[?([\da-f.:]{2,45})(?:%\w+)?\]?:(\d{1,5})\[\d+\]\((.{1,500})\)/;

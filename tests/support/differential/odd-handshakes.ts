import { JuteReader, readConnectResponse } from '@meerkat/protocol';
import { ConnectionClosedError, RawConnection } from '../wire.ts';
import { encodeRecord, type FieldValue, oddRecords } from './odd-records.ts';

/** The result of a malformed connect request. */
export interface HandshakeOutcome {
  readonly text: string;
  readonly outcome: string;
}

/** Sends all malformed connect requests, for a new and for an existing session. */
export async function oddHandshakes(port: number): Promise<HandshakeOutcome[]> {
  const owner = await RawConnection.connect(port, { timeoutMs: 600_000 });
  const { sessionIdHi, sessionIdLo, passwd } = owner.credentials;
  const sessionId = BigInt.asIntN(64, (BigInt(sessionIdHi) << 32n) | BigInt(sessionIdLo >>> 0));
  const fresh = { ...usual, sessionId: 0n, passwd: new Uint8Array(16) };
  const renewed = { ...usual, sessionId, passwd };
  const outcomes: HandshakeOutcome[] = [];
  for (const [name, value] of [
    ['new session', fresh],
    ['known session', renewed],
  ] as const) {
    for (const { text, bytes } of [...oddRecords('ConnectRequest', value), ...oddNumbers(value)]) {
      outcomes.push({ text: `${name}: ${text}`, outcome: await shakeHands(port, bytes) });
    }
  }
  owner.destroy();
  return outcomes;
}

const usual = { protocolVersion: 0, lastZxidSeen: 0, timeOut: 30_000, readOnly: false };

function* oddNumbers(value: typeof usual & { passwd: FieldValue; sessionId: bigint }): Generator<{
  text: string;
  bytes: Buffer;
}> {
  const changes: readonly Partial<typeof usual & { passwd: Uint8Array }>[] = [
    { protocolVersion: -1 },
    { protocolVersion: 7 },
    { timeOut: 0 },
    { timeOut: -1 },
    { timeOut: 2 ** 31 - 1 },
    { timeOut: -(2 ** 31) },
    { lastZxidSeen: -1 },
    { lastZxidSeen: 2 ** 52 },
    { passwd: new Uint8Array(15) },
    { passwd: new Uint8Array(17) },
  ];
  for (const change of changes) {
    const text = JSON.stringify(change).slice(0, 60);
    yield { text, bytes: encodeRecord('ConnectRequest', { ...value, ...change }) };
  }
}

async function shakeHands(port: number, record: Buffer): Promise<string> {
  const connection = await RawConnection.open(port);
  try {
    connection.send(record);
    const { protocolVersion, timeOut, sessionIdHi, sessionIdLo, passwd, readOnly } =
      readConnectResponse(new JuteReader(await connection.nextBytes()));
    const session = sessionIdHi === 0 && sessionIdLo === 0 ? 'none' : 'some';
    if (timeOut <= 0) await connection.untilClosed();
    return `version ${protocolVersion}, timeout ${timeOut}, session ${session}, password of ${passwd?.length}, readOnly ${readOnly}`;
  } catch (error) {
    if (!(error instanceof ConnectionClosedError)) throw error;
    return 'closed';
  } finally {
    connection.destroy();
  }
}

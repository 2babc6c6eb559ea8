import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/**
 * The range in which the search for any ports begins. It is below the ephemeral ports, which the
 * system could give to another program before the members listen.
 */
const anyPortsFrom = 30_000;
const anyPortsTo = 32_500;

/** A port of this machine is in use, or does not exist. */
export class PortInUseError extends Error {
  override readonly name: string = 'PortInUseError';
}

/**
 * Finds free ports: `count` consecutive ones from `first`, or any when `first` is 0.
 *
 * @throws PortInUseError when one of them is in use or above 65535
 */
export async function findPorts(first: number, count: number): Promise<readonly number[]> {
  if (first === 0) return nextFreePorts(randomInt(anyPortsFrom, anyPortsTo), count, []);
  if (first + count > 65_536) {
    throw new PortInUseError(
      `Cannot use ports ${first} to ${first + count - 1}: the highest port is 65535. Use a lower --port`,
    );
  }
  const wanted = Array.from({ length: count }, (_, index) => first + index);
  const results = await Promise.allSettled(wanted.map((port) => reservePort(port)));
  const taken = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  await Promise.all(taken.map((one) => one.release()));
  const failed = results.findIndex(({ status }) => status === 'rejected');
  if (failed >= 0) {
    throw new PortInUseError(
      `Cannot use port ${wanted[failed]}: it is in use, perhaps by an ensemble that is still running. Stop that program or use another --port (the ensemble needs ${count} ports from there)`,
    );
  }
  return wanted;
}

/** Finds the first `count` free ports from `first` on that are not among `taken`. */
export async function nextFreePorts(
  first: number,
  count: number,
  taken: readonly number[],
): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let port = first; ports.length < count && port <= 65_535; port++) {
    const reserved = taken.includes(port) ? null : await reservePort(port).catch(() => null);
    await reserved?.release();
    if (reserved !== null) ports.push(port);
  }
  return ports;
}

interface ReservedPort {
  release(): Promise<void>;
}

function reservePort(port: number): Promise<ReservedPort> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => {
      resolve({ release: () => new Promise((done) => server.close(() => done())) });
    });
  });
}

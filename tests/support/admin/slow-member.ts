/*
 * Makes a server slow. It is loaded into the server's process with `--import`, and follows the file
 * `handicap.json` in the working directory.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';

/** The content of the file. A shorter delay also applies to operations that already wait. */
export interface Handicap {
  /** Delay of each write to a file. */
  readonly diskMs?: number;
  /** Time for which the main thread is blocked in each turn. */
  readonly loadMs?: number;
  /** Delay of all bytes that are sent to `leaderPort`. */
  readonly networkMs?: number;
  readonly leaderPort?: number;
}

type Delayed = { readonly sinceMs: number; readonly run: () => void }[];

let handicap: Handicap = {};
const fileWrites: Delayed = [];
const socketWrites: Delayed = [];

if (isMainThread) {
  fs.write = delayed(fs.write, fileWrites, () => true);
  // A server that cannot write to the descriptor of a socket uses `Socket.write`.
  fs.writeSync = new Proxy(fs.writeSync, {
    apply(call, target, args: [number, ...unknown[]]): unknown {
      if (args[0] > 2 && fs.fstatSync(args[0]).isSocket()) throw new Error('EAGAIN');
      return Reflect.apply(call, target, args);
    },
  });
  syncBuiltinESMExports();
  const isToLeader = (socket: unknown): boolean =>
    handicap.leaderPort !== undefined && (socket as Socket).remotePort === handicap.leaderPort;
  Socket.prototype.write = delayed(
    Reflect.get(Socket.prototype, 'write'),
    socketWrites,
    isToLeader,
  );
  setInterval(onTick, 10).unref();
}

function delayed<Call extends (...args: never[]) => unknown>(
  call: Call,
  queue: Delayed,
  applies: (target: unknown) => boolean,
): Call {
  return new Proxy(call, {
    apply(_call, target, args: unknown[]): unknown {
      readHandicap();
      if (!applies(target)) return Reflect.apply(call, target, args);
      // The caller may reuse its buffer.
      const copies = args.map((arg) => (arg instanceof Uint8Array ? Buffer.from(arg) : arg));
      queue.push({
        sinceMs: performance.now(),
        run: () => void Reflect.apply(call, target, copies),
      });
      releaseDue();
      return true;
    },
  });
}

function onTick(): void {
  readHandicap();
  releaseDue();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, handicap.loadMs ?? 0);
}

function readHandicap(): void {
  if (!fs.existsSync('handicap.json')) return;
  handicap = JSON.parse(fs.readFileSync('handicap.json', 'utf8')) as Handicap;
}

function releaseDue(): void {
  const release = (queue: Delayed, delayMs = 0): void => {
    while (queue[0] !== undefined && performance.now() - queue[0].sinceMs >= delayMs)
      queue.shift()?.run();
  };
  release(fileWrites, handicap.diskMs);
  release(socketWrites, handicap.networkMs);
}

/**
 * For `node --import`: refuses the connections of the process to 2181 and 8080 without dialling.
 */
import { Socket } from 'node:net';

const defaultPorts = [2181, 8080];
const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;

function connectElsewhere(this: Socket, ...args: unknown[]): Socket {
  // `net.connect` passes its arguments as one array.
  const [target] = args.flat();
  const port = Number(typeof target === 'object' ? (target as { port?: unknown }).port : target);
  if (!defaultPorts.includes(port)) return connect.apply(this, args);
  const error = Object.assign(new Error(`connect ECONNREFUSED ${port}`), { code: 'ECONNREFUSED' });
  setImmediate(() => this.destroy(error));
  // Writes then wait for the outcome.
  return Object.assign(this, { connecting: true });
}

Object.assign(Socket.prototype, { connect: connectElsewhere });

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../paths.ts';

/**
 * Returns the environment of a process in whose threads the handles of sockets lack a private
 * part. Node's own modules still find it, as they would in a version that has renamed it.
 */
export function withoutHandlePart(name: 'receive' | 'fd' | 'readStop'): Record<string, string> {
  const path = join(temporaryDirectory('lacking-node'), 'preload.cjs');
  writeFileSync(path, `const name = '${name}';${preload}`);
  return { NODE_OPTIONS: `--require ${JSON.stringify(path)}` };
}

/** Some parts cannot be redefined, so each handle gets a property that hides the inherited one. */
const preload = `
  const { Socket } = require('node:net');
  const { get, set } = Object.getOwnPropertyDescriptor(Socket.prototype, '_handle');
  function part() {
    const isNode = /[ (]node:/.test(new Error().stack.split('\\n')[2]);
    return isNode ? Reflect.get(Object.getPrototypeOf(this), name, this) : undefined;
  }
  const hide = (handle) =>
    handle && !Object.hasOwn(handle, name) ? Object.defineProperty(handle, name, { get: part }) : handle;
  const { EventEmitter } = require('node:events');
  const { init } = EventEmitter;
  EventEmitter.init = function (options) {
    if (this instanceof Socket) {
      Object.defineProperty(this, '_handle', { get: () => hide(get.call(this)), set });
    }
    init.call(this, options);
  };`;

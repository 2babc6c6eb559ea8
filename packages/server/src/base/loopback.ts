import { addressMatches } from '@meerkat/engine';

/** Whether a client with this address runs on the server's machine. */
export function isLoopback(address: string): boolean {
  return addressMatches(address, '127.0.0.0/8') || addressMatches(address, '::1');
}

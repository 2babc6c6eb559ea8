/**
 * ZooKeeper's password of a session: 16 bytes of `java.util.Random`, seeded with the session id
 * (`ZooKeeperServer.generatePasswd`). Anybody can compute it.
 */

/** `superSecret` of `ZooKeeperServer.java`. */
const secretLo = 0xb3415c00 | 0;

/** Length of a session password, bytes. */
export const passwordBytes = 16;

/** Writes the password of session `idHi:idLo` to `target[at, at + 16)`. */
export function writePublicPassword(
  idHi: number,
  idLo: number,
  target: Uint8Array,
  at: number,
): void {
  // Java's secret is the long 0xB3415C00, so it changes the low half only. The generator has 48
  // bits: the high and the low 24 of them here.
  let high = (((idHi & 0xffff) << 8) | ((idLo ^ secretLo) >>> 24)) ^ multiplierHigh;
  let low = ((idLo ^ secretLo) & 0xffffff) ^ multiplierLow;
  for (let i = 0; i < passwordBytes; i += 4) {
    const product = low * multiplierLow + 0xb;
    const carry = Math.floor(product / two24);
    high = (high * multiplierLow + low * multiplierHigh + carry) % two24;
    low = product % two24;
    // The next 32 bits are the upper 32 of 48. Bytes are written lowest first.
    const bits = (high << 8) | (low >>> 16) | 0;
    target[at + i] = bits;
    target[at + i + 1] = bits >> 8;
    target[at + i + 2] = bits >> 16;
    target[at + i + 3] = bits >> 24;
  }
}

// The multiplier 0x5DEECE66D of java.util.Random, in two halves of 24 bits.
const multiplierHigh = 0x5de;
const multiplierLow = 0xece66d;
const two24 = 0x1000000;

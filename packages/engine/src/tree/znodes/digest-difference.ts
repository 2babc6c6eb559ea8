import { crc32UpdateInt } from '../../base/checksums.ts';

/**
 * Returns the bits of a znode's digest that change when these bits of its stat change.
 *
 * CRC-32 is linear: the effect of a flipped bit depends only on its distance from the end of the
 * input. So a new child or ACL needs neither the znode's data nor the rest of its stat.
 */
export function digestDifference(
  pzxidHi: number,
  pzxidLo: number,
  createCounter: number,
  aversion: number,
): number {
  return effect(0, pzxidHi) ^ effect(1, pzxidLo) ^ effect(2, createCounter) ^ effect(3, aversion);
}

/** The same for the version. */
export function versionDifference(version: number): number {
  return effect(4, version);
}

/** For each of these five, the number of 32-bit integers that follow it in `nodeDigest`. */
const intsAfter: readonly number[] = [10, 9, 3, 2, 4];

/** The effect of each value of each byte of each argument. */
const effects: Int32Array = makeEffects();

function effect(argument: number, bits: number): number {
  let sum = 0;
  for (let rest = bits, table = argument << 10; rest !== 0; rest >>>= 8, table += 256) {
    sum ^= effects[table + (rest & 0xff)] as number;
  }
  return sum;
}

function makeEffects(): Int32Array {
  const tables = new Int32Array(intsAfter.length << 10);
  for (let byte = 0; byte < 4 * intsAfter.length; byte++) {
    fillTable(tables.subarray(byte << 8), 8 * (byte & 3), intsAfter[byte >>> 2] as number);
  }
  return tables;
}

function fillTable(table: Int32Array, shift: number, zeroInts: number): void {
  for (let bit = 1; bit < 256; bit <<= 1) {
    let register = crc32UpdateInt(0, bit << shift);
    for (let i = 0; i < zeroInts; i++) register = crc32UpdateInt(register, 0);
    for (let lower = 0; lower < bit; lower++)
      table[bit | lower] = register ^ (table[lower] as number);
  }
}

/**
 * Whether a value is a `Uint8Array` or a `Buffer`. `instanceof` misses those of another context,
 * such as Node's own in the test environments of Vitest and Jest.
 */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === 'Uint8Array';
}

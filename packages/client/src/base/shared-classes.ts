/**
 * Lets `instanceof` accept the instances of the same class in another copy of this library. The
 * packages `meerkat` and `@meerkat/client` each have one, and a program may mix them.
 *
 * @param id the same in every release. A bundler may change the name of the class
 */
export function shareClass(type: { readonly prototype: object }, id: string): void {
  const brand = Symbol.for(`meerkat.client.${id}`);
  // Two copies may import the class from the same package.
  if (Object.hasOwn(type.prototype, brand)) return;
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // A program's own subclass inherits this method, and has only its own instances.
      if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && brand in value;
    },
  });
}

/**
 * Lets `instanceof` accept the errors of the same class in another copy of this library. The
 * packages `meerkat` and `@meerkat/client` each have one, and a program may mix them.
 *
 * A shared class has a static `meerkatClass`, the same in every release, because a bundler may
 * rename the class. Constants have no side effects, so a bundler can still drop an unused class.
 */

/** The `Symbol.hasInstance` of a shared class. */
export function hasInstance(this: object, value: unknown): boolean {
  if (Function.prototype[Symbol.hasInstance].call(this, value)) return true;
  // A program's own subclass inherits the name, and has only its own instances.
  if (!Object.hasOwn(this, 'meerkatClass')) return false;
  let type = (value as object | null)?.constructor as Shared | undefined;
  while (type && type.meerkatClass !== (this as Shared).meerkatClass)
    type = Object.getPrototypeOf(type) as Shared | undefined;
  return Boolean(type);
}

/** Shares a class of another package. Two copies of this library may both do that. */
export function shareClass(type: object, name: string): void {
  Object.defineProperties(type, {
    meerkatClass: { value: name },
    [Symbol.hasInstance]: { value: hasInstance, configurable: true },
  });
}

interface Shared {
  readonly meerkatClass?: unknown;
}

import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';

/** Collects secrets, and texts that must not contain them. */
export class SecretLedger {
  readonly #secrets = new Map<string, string | Uint8Array>();
  readonly #texts: { place: string; text: string }[] = [];

  get size(): number {
    return this.#secrets.size;
  }

  /** Returns the random password with this name. */
  password(name: string): string {
    if (!this.#secrets.has(name)) this.add(name, `p${randomBytes(10).toString('hex')}`);
    return String(this.#secrets.get(name));
  }

  add(name: string, secret: string | Uint8Array): void {
    this.#secrets.set(name, secret);
  }

  /** Adds a P-256 key in PEM format. Its second line has most of the private number. */
  addKey(name: string, pem: string): void {
    this.add(name, pem.split('\n')[2] ?? '');
  }

  /** Keeps a text, or all that `console.dir` can show of another value. */
  record(place: string, value: unknown): void {
    const options = { depth: null, showHidden: true, maxArrayLength: null, maxStringLength: null };
    this.#texts.push({ place, text: typeof value === 'string' ? value : inspect(value, options) });
  }

  /** Searches for each secret as text, hexadecimal, Base64 and a list of bytes. */
  leaks(): string[] {
    return [...this.#secrets].flatMap(([name, secret]) => {
      const bytes = Buffer.from(secret);
      const forms = [String(bytes), bytes.toString('hex'), bytes.toString('base64'), bytes.join()];
      return this.#texts
        .filter(({ text }) => forms.some((form) => text.replace(/\s/g, '').includes(form)))
        .map(({ place }) => `${name} in ${place}`);
    });
  }
}

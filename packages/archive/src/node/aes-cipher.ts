import {
  createCipheriv,
  createDecipheriv,
  type DecipherGCM,
  hkdfSync,
  randomBytes,
} from 'node:crypto';
import { FileContentError, fileLimits, readText } from '@meerkat/protocol/node';
import { ArchiveError } from '../base/archive-error.ts';
import type { Chunks, Cipher } from '../store/ports.ts';

/**
 * Encrypts objects with AES-256-GCM. Stored format: a random salt, the ciphertext, the tag.
 *
 * Each object has its own key and nonce, derived with HKDF-SHA-256 from the secret, the salt and
 * the object's name. So the number of objects is unlimited, and none can replace another.
 */
export class AesCipher implements Cipher {
  readonly keyCheck: string;
  readonly #secret: Uint8Array;

  constructor(secret: Uint8Array) {
    this.#secret = secret;
    this.keyCheck = Buffer.from(hkdfSync('sha256', secret, '', 'key check', 16)).toString('hex');
  }

  /** @throws ArchiveError unless the file has 64 hexadecimal digits */
  static fromFile(path: string): AesCipher {
    let digits: string;
    try {
      digits = readText(path, fileLimits.valueBytesMax).trim();
    } catch (error) {
      if (!(error instanceof FileContentError)) throw error;
      throw new ArchiveError(`${path} is not a key: ${error.message}.`);
    }
    if (/^[0-9a-f]{64}$/i.test(digits)) return new AesCipher(Buffer.from(digits, 'hex'));
    throw new ArchiveError(
      `${path} is not a key: expected 64 hexadecimal digits, as printed by \`openssl rand -hex 32\`.`,
    );
  }

  async *encrypt(name: string, content: Chunks): AsyncGenerator<Uint8Array> {
    const salt = randomBytes(saltBytes);
    const cipher = createCipheriv('aes-256-gcm', ...this.#keyAndNonce(name, salt));
    yield salt;
    for await (const chunk of content) yield cipher.update(chunk);
    yield Buffer.concat([cipher.final(), cipher.getAuthTag()]);
  }

  async *decrypt(name: string, content: Chunks): AsyncGenerator<Uint8Array> {
    let decipher: DecipherGCM | undefined;
    let rest = Buffer.alloc(0);
    for await (const chunk of content) {
      rest = Buffer.concat([rest, chunk]);
      if (decipher === undefined) {
        if (rest.length < saltBytes + tagBytes) continue;
        const salt = rest.subarray(0, saltBytes);
        decipher = createDecipheriv('aes-256-gcm', ...this.#keyAndNonce(name, salt));
        rest = rest.subarray(saltBytes);
      }
      yield decipher.update(rest.subarray(0, -tagBytes));
      rest = rest.subarray(-tagBytes);
    }
    if (decipher === undefined) throw new Error('it is too short');
    try {
      decipher.setAuthTag(rest).final();
    } catch {
      throw new Error('it was changed after its encryption');
    }
  }

  #keyAndNonce(name: string, salt: Uint8Array): [Buffer, Buffer] {
    const bytes = Buffer.from(hkdfSync('sha256', this.#secret, salt, `object ${name}`, 32 + 12));
    return [bytes.subarray(0, 32), bytes.subarray(32)];
  }
}

const saltBytes = 32;
const tagBytes = 16;

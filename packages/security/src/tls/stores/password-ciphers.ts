/** The encryption with passwords in PKCS#12 stores and private keys (RFC 7292, RFC 8018). */
import { createDecipheriv, createPrivateKey, hash, type KeyObject, pbkdf2Sync } from 'node:crypto';
import { tlsLimits } from '../base/limits.ts';
import { type DerValue, Tag } from '../x509/der.ts';
import { importReader, StoreError, unsupportedCipher, wrongPassword } from './store-content.ts';

/** Decrypts a key in the format PKCS#8. @throws StoreError */
export async function decryptKey(info: DerValue, password: string): Promise<KeyObject> {
  const algorithm = info.child(0);
  // Node knows more variants of PBES2, but not all older ciphers.
  const isPbes2 = algorithm.child(0).oid() === pbes2;
  const key = isPbes2 ? info.bytes : await decrypt(algorithm, info.child(1).content, password);
  try {
    return createPrivateKey({ key, format: 'der', type: 'pkcs8', passphrase: password });
  } catch (cause) {
    const oid = isPbes2 ? algorithm.child(1).child(1).child(0).oid() : null;
    if (oid !== null && !pbes2Ciphers.has(oid)) throw unsupportedCipher(oid);
    throw wrongPassword(cause);
  }
}

/** @throws StoreError; a wrong password may also result in wrong bytes */
export async function decrypt(
  algorithm: DerValue,
  data: Buffer,
  password: string,
): Promise<Buffer> {
  const { cipher, key, iv } = keyOf(algorithm.child(0).oid(), algorithm.child(1), password);
  if (cipher === 'rc2') return await decryptRc2(key, iv, data);
  const decipher = createDecipheriv(cipher, key, iv);
  try {
    return Buffer.concat([decipher.update(data), decipher.final()]);
  } catch (cause) {
    throw wrongPassword(cause);
  }
}

/** The derivation of PKCS#12 (RFC 7292, B.2). The purpose is 1 for keys, 2 for IVs, 3 for MACs. */
export function deriveBytes(
  { digest, secret, salt, iterations }: Derivation,
  purpose: number,
  length: number,
): Buffer {
  const size = /^sha(384|512)/.test(digest) ? 128 : 64;
  const fill = (bytes: Buffer): Buffer =>
    Buffer.alloc(Math.ceil(bytes.length / size) * size, bytes);
  const input = Buffer.concat([Buffer.alloc(size, purpose), fill(salt), fill(secret)]);
  let result = Buffer.alloc(0);
  while (result.length < length) {
    const part = hashRepeatedly(digest, input, iterations);
    result = Buffer.concat([result, part]);
    const addend = Buffer.alloc(size, part);
    for (let start = size; start < input.length; start += size) {
      for (let at = size - 1, sum = 1; at >= 0; at--, sum >>= 8) {
        sum += input.readUInt8(start + at) + addend.readUInt8(at);
        input[start + at] = sum;
      }
    }
  }
  return result.subarray(0, length);
}

/** The input of `deriveBytes`. */
export interface Derivation {
  readonly digest: string;
  readonly secret: Buffer;
  readonly salt: Buffer;
  readonly iterations: number;
}

/**
 * A password as the derivation of PKCS#12 takes it: in UTF-16, with a final zero. As in Java, the
 * password `\0` stands for no bytes at all.
 */
export function secretOf(password: string): Buffer {
  if (password === '\0') return Buffer.alloc(0);
  return Buffer.from(`${password}\0`, 'utf16le').swap16();
}

/** Reads a number of iterations, which is 1 by default. @throws StoreError when it is too high */
export function iterationsOf(parameters: DerValue): number {
  const iterations = parameters.find(Tag.integer)?.integer() ?? 1;
  if (iterations <= tlsLimits.passwordIterationsMax) return iterations;
  throw new StoreError(
    'content',
    `the store has more than ${tlsLimits.passwordIterationsMax} iterations for its password`,
  );
}

/** Derives a key with the function and parameters of PBKDF2. */
export function pbkdf2(derivation: DerValue, password: string, length: number): Buffer {
  const parameters = derivation.child(1);
  const oid = parameters.find(Tag.sequence)?.child(0).oid() ?? `${hmacs}7`;
  const digest = hmacDigests.get(oid);
  if (derivation.child(0).oid() !== `${pkcs5}12` || digest === undefined)
    throw unsupportedCipher(`${derivation.child(0).oid()} and ${oid}`);
  const salt = parameters.child(0).content;
  return pbkdf2Sync(password, salt, iterationsOf(parameters), length, digest);
}

interface CipherKey {
  readonly cipher: string;
  readonly key: Buffer;
  readonly iv: Buffer;
}

function keyOf(oid: string, parameters: DerValue, password: string): CipherKey {
  if (oid === pbes2) {
    const scheme = parameters.child(1);
    const [cipher, length] = cipherIn(pbes2Ciphers, scheme.child(0).oid());
    const iv = scheme.child(1).content;
    return { cipher, key: pbkdf2(parameters.child(0), password, length), iv };
  }
  const [salt, iterations] = [parameters.child(0).content, iterationsOf(parameters)];
  const digest = pbes1Digests.get(oid);
  if (digest !== undefined) {
    const bytes = hashRepeatedly(digest, Buffer.concat([Buffer.from(password), salt]), iterations);
    // Node has no DES, but triple DES with the same key three times is DES.
    const key = Buffer.alloc(24, bytes.subarray(0, 8));
    return { cipher: tripleDes, key, iv: bytes.subarray(8, 16) };
  }
  const [cipher, length] = cipherIn(pkcs12Ciphers, oid);
  const derivation = { digest: 'sha1', secret: secretOf(password), salt, iterations };
  return { cipher, key: deriveBytes(derivation, 1, length), iv: deriveBytes(derivation, 2, 8) };
}

function cipherIn(ciphers: ReadonlyMap<string, Cipher>, oid: string): Cipher {
  const cipher = ciphers.get(oid);
  if (cipher === undefined) throw unsupportedCipher(oid);
  return cipher;
}

function hashRepeatedly(digest: string, input: Buffer, iterations: number): Buffer {
  let bytes = hash(digest, input, 'buffer');
  for (let count = 1; count < iterations; count++) bytes = hash(digest, bytes, 'buffer');
  return bytes;
}

/** Java 8 and OpenSSL 1 encrypt certificates with RC2, which Node does not have. */
async function decryptRc2(key: Buffer, iv: Buffer, data: Buffer): Promise<Buffer> {
  const { rc2, util } = (await importReader('node-forge', 'old PKCS#12')) as ForgePackage;
  const cipher = rc2.createDecryptionCipher(key.toString('latin1'), key.length * 8);
  cipher.start(iv.toString('latin1'));
  cipher.update(util.createBuffer(data.toString('latin1')));
  if (!cipher.finish()) throw wrongPassword();
  return Buffer.from(cipher.output.getBytes(), 'latin1');
}

/** The used part of `node-forge`. */
interface ForgePackage {
  readonly util: { createBuffer(bytes: string): unknown };
  readonly rc2: {
    createDecryptionCipher(
      key: string,
      bits: number,
    ): {
      start(iv: string): void;
      update(bytes: unknown): void;
      finish(): boolean;
      readonly output: { getBytes(): string };
    };
  };
}

type Cipher = readonly [name: string, keyBytes: number];

const pkcs5 = '1.2.840.113549.1.5.';
const pbes2 = `${pkcs5}13`;
const hmacs = '1.2.840.113549.2.';
const tripleDes = 'des-ede3-cbc';

/** The hash functions of HMACs, by the identifier of the HMAC. */
export const hmacDigests: ReadonlyMap<string, string> = new Map(
  ['sha1', 'sha224', 'sha256', 'sha384', 'sha512', 'sha512-224', 'sha512-256'].map(
    (digest, index) => [`${hmacs}${7 + index}`, digest],
  ),
);

const pbes1Digests = new Map([
  [`${pkcs5}3`, 'md5'],
  [`${pkcs5}10`, 'sha1'],
]);

const pbes2Ciphers = new Map<string, Cipher>([
  ['1.2.840.113549.3.7', [tripleDes, 24]],
  ['2.16.840.1.101.3.4.1.2', ['aes-128-cbc', 16]],
  ['2.16.840.1.101.3.4.1.22', ['aes-192-cbc', 24]],
  ['2.16.840.1.101.3.4.1.42', ['aes-256-cbc', 32]],
  ['1.2.392.200011.61.1.1.1.2', ['camellia-128-cbc', 16]],
  ['1.2.392.200011.61.1.1.1.3', ['camellia-192-cbc', 24]],
  ['1.2.392.200011.61.1.1.1.4', ['camellia-256-cbc', 32]],
]);

const pkcs12Ciphers = new Map<string, Cipher>([
  ['1.2.840.113549.1.12.1.3', [tripleDes, 24]],
  ['1.2.840.113549.1.12.1.4', ['des-ede-cbc', 16]],
  ['1.2.840.113549.1.12.1.5', ['rc2', 16]],
  ['1.2.840.113549.1.12.1.6', ['rc2', 5]],
]);

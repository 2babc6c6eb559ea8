import { createPrivateKey } from 'node:crypto';
import { BmpString, OctetString } from 'asn1js';
import * as pki from 'pkijs';
import { type Credential, parseCertificate } from './certificates.ts';

/**
 * Encodes a key store in the format PKCS#12 (RFC 7292), with AES-256 and HMAC-SHA-256. Java reads
 * it since 8u301 and 11.0.12.
 *
 * @param password must be random: the number of iterations does not protect a weak one
 */
export async function encodePkcs12(
  credential: Credential,
  alias: string,
  password: string,
): Promise<Uint8Array> {
  const value = new pki.SafeContents({ safeBags: bagsOf(credential, alias, password) });
  const authenticatedSafe = new pki.AuthenticatedSafe({
    parsedValue: { safeContents: [{ privacyMode: noFurtherEncryption, value }] },
  });
  await authenticatedSafe.makeInternalValues({ safeContents: [{}] });
  const store = new pki.PFX({ parsedValue: { integrityMode: byPassword, authenticatedSafe } });
  await store.makeInternalValues({
    password: new TextEncoder().encode(password).buffer,
    iterations: 2048,
    pbkdf2HashAlgorithm: 'SHA-256',
    hmacHashAlgorithm: 'SHA-256',
  });
  return new Uint8Array(store.toSchema().toBER());
}

const noFurtherEncryption = 0;
const byPassword = 0;
const oids = {
  encryptedKeyBag: '1.2.840.113549.1.12.10.1.2',
  certificateBag: '1.2.840.113549.1.12.10.1.3',
  friendlyName: '1.2.840.113549.1.9.20',
  localKeyId: '1.2.840.113549.1.9.21',
};

function bagsOf({ key, cert }: Credential, alias: string, passphrase: string): pki.SafeBag[] {
  const format = { type: 'pkcs8', format: 'der', cipher: 'aes-256-cbc', passphrase } as const;
  const encryptedKey = new Uint8Array(createPrivateKey(key).export(format));
  // Java finds the certificate of a key by these attributes.
  const keyId = new OctetString({ valueHex: Uint8Array.of(1) });
  const bagAttributes = [
    new pki.Attribute({ type: oids.localKeyId, values: [keyId] }),
    new pki.Attribute({ type: oids.friendlyName, values: [new BmpString({ value: alias })] }),
  ];
  const keyBag = pki.PKCS8ShroudedKeyBag.fromBER(encryptedKey);
  const certificateBag = new pki.CertBag({ parsedValue: parseCertificate(cert) });
  return [
    new pki.SafeBag({ bagId: oids.encryptedKeyBag, bagValue: keyBag, bagAttributes }),
    new pki.SafeBag({ bagId: oids.certificateBag, bagValue: certificateBag, bagAttributes }),
  ];
}

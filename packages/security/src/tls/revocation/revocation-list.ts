import type { X509Certificate } from 'node:crypto';
import { pemBlocks } from '../stores/pem.ts';
import {
  addressesOfPoint,
  listAddressesOf,
  readExtensions,
  serialOf,
  subjectOf,
} from '../x509/certificate-fields.ts';
import { DerValue, Tag } from '../x509/der.ts';
import { isSignedBy } from '../x509/signature.ts';
import { formatX500Name } from '../x509/x500-name.ts';
import { isCurrent, type Period, RevocationError, type Status, unknown } from './status.ts';

/**
 * A certificate revocation list (RFC 5280, 5). Delta lists and indirect lists are rejected. It is
 * not read with pkijs, which keeps an object for every value and refuses more than 10,000 of them.
 */
export class RevocationList implements Period {
  readonly thisUpdateMs: number;
  readonly nextUpdateMs: number;
  readonly #signed: DerValue;
  readonly #issuer: string;
  readonly #serials = new Set<string>();
  /** The extension that limits the list to some of the issuer's certificates. */
  readonly #scope: DerValue | undefined;
  /** The fingerprint of the last certificate with which the signature was verified. */
  #signer = '';

  /**
   * Reads one list in DER, or several in PEM.
   *
   * @throws DerError or RevocationError
   */
  static parse(bytes: Buffer): RevocationList[] {
    const blocks = bytes[0] === Tag.sequence ? [bytes] : pemBlocks(bytes, 'X509 CRL');
    if (blocks.length === 0) throw new RevocationError('it contains no revocation list');
    return blocks.map((der) => new RevocationList(der));
  }

  private constructor(der: Buffer) {
    this.#signed = new DerValue(der);
    const body = this.#signed.child(0);
    const [first, ...rest] = body;
    const [issuer, thisUpdate, nextUpdate, entries] =
      first?.tag === Tag.integer ? rest.slice(1) : rest;
    if (issuer === undefined || thisUpdate === undefined || nextUpdate === undefined)
      throw new RevocationError('the list has no time for its next update');
    this.#issuer = formatX500Name(issuer.bytes);
    this.thisUpdateMs = thisUpdate.timeMs();
    this.nextUpdateMs = nextUpdate.timeMs();
    if (entries?.tag === Tag.sequence) {
      for (const entry of entries) this.#serials.add(entry.child(0).content.toString('hex'));
    }
    for (const { oid, isCritical, wrapper } of readExtensions(body.find(Tag.field0))) {
      if (oid === issuingDistributionPoint) this.#scope = wrapper.child(0);
      else if (isCritical)
        throw new RevocationError(`the list has the unsupported extension ${oid}`);
    }
    if ([...(this.#scope ?? [])].some(({ tag }) => !supportedScopes.includes(tag)))
      throw new RevocationError('the list is indirect or limited to some reasons');
  }

  /** Whether the list has the name and the signature of an authority. */
  isFrom(issuer: X509Certificate): boolean {
    if (this.#signer === issuer.fingerprint256) return true;
    if (this.#issuer !== subjectOf(issuer) || !isSignedBy(this.#signed, issuer)) return false;
    this.#signer = issuer.fingerprint256;
    return true;
  }

  /** Looks up a certificate of the list's issuer. A revocation counts in an expired list too. */
  statusOf(certificate: X509Certificate, nowMs: number): Status {
    if (this.#serials.has(serialOf(certificate))) return { kind: 'revoked' };
    if (!this.#covers(certificate))
      return unknown(`the list of ${this.#issuer} is for other certificates`);
    if (isCurrent(this, nowMs)) return { kind: 'good' };
    return unknown(
      `the list of ${this.#issuer} ${nowMs > this.nextUpdateMs ? 'has expired' : 'is not valid yet'}`,
    );
  }

  #covers(certificate: X509Certificate): boolean {
    const scope = this.#scope;
    if (scope === undefined) return true;
    if (scope.find(certificate.ca ? onlyUsers : onlyAuthorities) !== undefined) return false;
    if (scope.find(Tag.field0) === undefined) return true;
    return addressesOfPoint(scope).some((address) =>
      listAddressesOf(certificate).includes(address),
    );
  }
}

const issuingDistributionPoint = '2.5.29.28';
const onlyUsers = 0x81;
const onlyAuthorities = 0x82;
const supportedScopes: readonly number[] = [Tag.field0, onlyUsers, onlyAuthorities];

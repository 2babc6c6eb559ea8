import { X509Certificate } from 'node:crypto';
import {
  BasicOCSPResponse,
  CertID,
  Certificate,
  id_PKIX_OCSP_Basic,
  OCSPRequest,
  OCSPResponse,
  Request,
} from 'pkijs';
import { isValidAt } from '../x509/certificate-fields.ts';
import { DerValue, Tag } from '../x509/der.ts';
import { isIssuedBy, isSignedBy } from '../x509/signature.ts';
import { type Period, RevocationError, type Status, unknown } from './status.ts';

/** The question to an OCSP responder about one certificate (RFC 6960). */
export class OcspQuery {
  readonly #id: CertID;
  readonly #issuer: X509Certificate;

  static async create(certificate: X509Certificate, issuer: X509Certificate): Promise<OcspQuery> {
    // SHA-1 only identifies the issuer, and is the hash that all responders know (RFC 5019).
    const id = await CertID.create(Certificate.fromBER(certificate.raw), {
      hashAlgorithm: 'SHA-1',
      issuerCertificate: Certificate.fromBER(issuer.raw),
    });
    return new OcspQuery(id, issuer);
  }

  private constructor(id: CertID, issuer: X509Certificate) {
    this.#id = id;
    this.#issuer = issuer;
  }

  /** Encodes the request. As in Java, it has no nonce. */
  encode(): Buffer {
    const request = new OCSPRequest();
    request.tbsRequest.requestList = [new Request({ reqCert: this.#id })];
    return Buffer.from(request.toSchema(true).toBER());
  }

  /**
   * Reads the response. The caller has to check its period.
   *
   * @throws RevocationError when it is malformed, forged or about another certificate
   */
  readResponse(bytes: Buffer, nowMs: number): OcspAnswer {
    try {
      const signed = signedPartOf(bytes);
      if (!this.#isAuthentic(new DerValue(signed), nowMs))
        throw new RevocationError('the response is not signed by the authority or its responder');
      const { responses } = BasicOCSPResponse.fromBER(signed).tbsResponseData;
      const response = responses.find(({ certID }) => certID.isEqual(this.#id));
      if (response === undefined)
        throw new RevocationError('the response is about another certificate');
      const { idBlock } = response.certStatus as { idBlock: { tagNumber: number } };
      const thisUpdateMs = response.thisUpdate.getTime();
      return {
        bytes,
        status: statusByTag[idBlock.tagNumber] ?? unknown('the OCSP responder does not know it'),
        thisUpdateMs,
        nextUpdateMs: response.nextUpdate?.getTime() ?? thisUpdateMs,
      };
    } catch (cause) {
      if (cause instanceof RevocationError) throw cause;
      throw new RevocationError(`the response cannot be read: ${(cause as Error).message}`, {
        cause,
      });
    }
  }

  /** Only the issuer may sign, or a responder that it has certified for this purpose (4.2.2.2). */
  #isAuthentic(signed: DerValue, nowMs: number): boolean {
    if (isSignedBy(signed, this.#issuer)) return true;
    return [...(signed.find(Tag.field0)?.child(0) ?? [])].some(({ bytes }) => {
      const responder = new X509Certificate(bytes);
      return (
        responder.keyUsage?.includes(ocspSigning) &&
        isValidAt(responder, nowMs) &&
        isIssuedBy(responder, this.#issuer) &&
        isSignedBy(signed, responder)
      );
    });
  }
}

/** An authentic OCSP response. */
export interface OcspAnswer extends Period {
  readonly status: Status;
  /** The response as it was received, for stapling. */
  readonly bytes: Buffer;
}

const ocspSigning = '1.3.6.1.5.5.7.3.9';
const statusByTag: readonly Status[] = [{ kind: 'good' }, { kind: 'revoked' }];

function signedPartOf(bytes: Buffer): Buffer {
  const { responseStatus, responseBytes } = OCSPResponse.fromBER(bytes);
  if (responseBytes?.responseType === id_PKIX_OCSP_Basic)
    return Buffer.from(responseBytes.response.valueBlock.valueHexView);
  throw new RevocationError(
    `the responder reports the error ${responseStatus.valueBlock.valueDec}`,
  );
}

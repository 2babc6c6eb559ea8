import type { X509Certificate } from 'node:crypto';
import { fileLimits } from '@meerkat/protocol/node';
import { cached } from '../base/cached.ts';
import { tlsLimits } from '../base/limits.ts';
import { TlsSettingError, type TlsSettings } from '../base/tls-settings.ts';
import type { KeyAndChain } from '../stores/index.ts';
import { readSettingFile } from '../stores/store-files.ts';
import { listAddressesOf, responderAddressesOf, subjectOf } from '../x509/certificate-fields.ts';
import { isIssuedBy } from '../x509/signature.ts';
import { Downloader } from './downloader.ts';
import type { OcspAnswer } from './ocsp.ts';
import { Renewed, type Source } from './renewed.ts';
import { RevocationList } from './revocation-list.ts';
import { combine, RevocationError, type Status, unknown } from './status.ts';

/** Finds out whether certificates are revoked: by a file, by downloaded lists and by OCSP. */
export class Revocation {
  /** Whether any source is configured. */
  readonly isEnabled: boolean;
  readonly #settings: TlsSettings;
  readonly #wallMs: () => number;
  readonly #downloader = new Downloader();
  readonly #lists = new Map<string, Renewed<RevocationList>>();
  readonly #answers = new Map<string, Renewed<OcspAnswer>>();
  readonly #responders = new Map<string, Source>();
  #fileLists: readonly RevocationList[] = [];
  #fileContent: Buffer | null = null;

  /** @param wallMs returns the time in ms since 1970 */
  constructor(settings: TlsSettings, wallMs: () => number) {
    this.isEnabled = settings.crl || settings.crlFile !== null || settings.ocsp;
    this.#settings = settings;
    this.#wallMs = wallMs;
  }

  /**
   * Reads `crlFile`, if it is set.
   *
   * @throws TlsSettingError; the previous lists then stay in use
   */
  async loadFile(): Promise<void> {
    const { prefix, crlFile } = this.#settings;
    if (crlFile === null) return;
    const bytes = await readSettingFile(`${prefix}crlFile`, crlFile, fileLimits.revocationBytesMax);
    try {
      this.useFile(bytes);
    } catch (error) {
      throw new TlsSettingError(
        `${prefix}crlFile is ${crlFile}, but ${(error as Error).message}; set it to a file with complete revocation lists in PEM or DER`,
      );
    }
  }

  /** The content of `crlFile` that is in use; null without one. */
  get fileContent(): Buffer | null {
    return this.#fileContent;
  }

  /** Uses this content of `crlFile` instead of reading it. Throws if it is malformed. */
  useFile(content: Buffer): void {
    this.#fileLists = RevocationList.parse(content);
    this.#fileContent = content;
  }

  /**
   * Downloads the lists that are due, before a check needs them. Also asks silent responders again,
   * so that no check has to find out whether they still are.
   *
   * @returns the reasons for which lists have failed
   */
  async renewLists(): Promise<string[]> {
    for (const { silence } of this.#responders.values()) void silence?.retry();
    const lists = [...this.#lists.values()];
    await Promise.all(lists.map((list) => list.renewIfDue()));
    return lists.flatMap(({ failure }) => failure ?? []);
  }

  /**
   * Checks a certificate and its issuers, except the trusted one at the end.
   *
   * @param path with verified signatures, so that only an authority can cause a request to an
   * address
   */
  async check(path: readonly X509Certificate[]): Promise<Status> {
    const all = await Promise.all(
      path.slice(1).map((issuer, index) => this.#checkOne(path[index] as X509Certificate, issuer)),
    );
    const bad = all.filter(({ kind }) => kind !== 'good');
    return bad.length === 0 ? { kind: 'good' } : combine(bad);
  }

  /** Returns a function that gives the current OCSP response for a chain, without waiting. */
  stapleFor(
    [own, ...issuers]: KeyAndChain['chain'],
    trusted: readonly X509Certificate[],
  ): () => Buffer | undefined {
    const issuer = [...issuers, ...trusted].find((candidate) => isIssuedBy(own, candidate));
    if (issuer === undefined) return () => undefined;
    const answer = this.#answerFor(own, issuer);
    void answer.renewIfDue();
    return () => {
      void answer.renewIfDue();
      return answer.current?.bytes;
    };
  }

  async #checkOne(certificate: X509Certificate, issuer: X509Certificate): Promise<Status> {
    const { crl, crlFile, crlSoftFail, ocsp } = this.#settings;
    const local = crlFile === null ? [] : [this.#checkFile(certificate, issuer)];
    const remote = await Promise.all([
      ...(crl ? [this.#checkList(certificate, issuer)] : []),
      ...(ocsp ? [this.#checkResponder(certificate, issuer)] : []),
    ]);
    const status = combine([...local, ...remote]);
    return status.kind === 'unknown' && crlSoftFail && !ocsp ? { kind: 'good' } : status;
  }

  #checkFile(certificate: X509Certificate, issuer: X509Certificate): Status {
    const lists = this.#fileLists.filter((list) => list.isFrom(issuer));
    if (lists.length === 0)
      return unknown(
        `${this.#settings.prefix}crlFile has no list that ${subjectOf(issuer)} has signed`,
      );
    return combine(lists.map((list) => list.statusOf(certificate, this.#wallMs())));
  }

  async #checkList(certificate: X509Certificate, issuer: X509Certificate): Promise<Status> {
    const addresses = listAddressesOf(certificate);
    if (addresses.length === 0) return unknown('it names no revocation list');
    const key = `${issuer.fingerprint256} ${addresses.join(' ')}`;
    const list = cached(this.#lists, key, tlsLimits.listsMax, () =>
      this.#listAt(addresses, issuer),
    );
    await list.prepare();
    return (
      list.value?.statusOf(certificate, this.#wallMs()) ??
      unknown(`no revocation list (${list.failure})`)
    );
  }

  async #checkResponder(certificate: X509Certificate, issuer: X509Certificate): Promise<Status> {
    const create = (): Renewed<OcspAnswer> => this.#answerFor(certificate, issuer);
    const answer = cached(
      this.#answers,
      certificate.fingerprint256,
      tlsLimits.responsesMax,
      create,
    );
    await answer.prepare();
    return (
      answer.current?.status ??
      unknown(`no OCSP response (${answer.failure ?? 'it is out of date'})`)
    );
  }

  #listAt(addresses: readonly string[], issuer: X509Certificate): Renewed<RevocationList> {
    let last: { readonly bytes: Buffer; readonly list: RevocationList } | undefined;
    return new Renewed(async () => {
      const bytes = await this.#downloader.download(addresses, tlsLimits.listBytesMax);
      // Most downloads bring the same list, and reading a long one stalls the thread.
      if (last?.bytes.equals(bytes)) return last.list;
      const list = RevocationList.parse(bytes).find((one) => one.isFrom(issuer));
      if (list === undefined)
        throw new RevocationError(`the list is not signed by ${subjectOf(issuer)}`);
      last = { bytes, list };
      return list;
    }, this.#wallMs);
  }

  #answerFor(certificate: X509Certificate, issuer: X509Certificate): Renewed<OcspAnswer> {
    const addresses = responderAddressesOf(certificate);
    const create = (): Source => ({ silence: null });
    const source = cached(this.#responders, addresses.join(' '), tlsLimits.respondersMax, create);
    const download = async (): Promise<OcspAnswer> => {
      // Only OCSP needs the large package pkijs.
      const { OcspQuery } = await import('./ocsp.ts');
      const query = await OcspQuery.create(certificate, issuer);
      const bytes = await this.#downloader.download(
        addresses,
        tlsLimits.responseBytesMax,
        query.encode(),
      );
      return query.readResponse(bytes, this.#wallMs());
    };
    return new Renewed(download, this.#wallMs, source);
  }
}

import type { Socket } from 'node:net';
import {
  bracketed,
  type DialTarget,
  type ExpectedServer,
  InitialMessageReader,
  type PeerProtocol,
} from '@meerkat/engine';
import { quorumAuthFirstByte } from '@meerkat/protocol';
import type { PeerCertificate } from '@meerkat/security/tls';
import { BlockedCertificates, blockedReason } from '../../base/blocked-certificates.ts';
import { clientOfCertificate } from '../../base/init-certificates.ts';
import { serverLimits } from '../../base/limits.ts';
import { hasProxyHeader, proxyHeaderReason } from '../../base/proxy-header.ts';
import type { MemberSecurityConfig } from '../../configuration/settings/member-security-config.ts';
import { DeadlineQueue } from '../../listener/deadline-queue.ts';
import type { Log } from '../../logging/log.ts';
import { logRefusal, recordRefusal } from '../../logging/security-events.ts';
import type { AuthenticatedPeer, PeerSecurity } from '../../ports/peer-security.ts';
import type { SecurityEnvironment } from '../security-environment.ts';
import { refusals } from '../tls/refusals.ts';
import type { TlsEndpoint } from '../tls/tls-endpoint.ts';
import { certificateRefusal, principalRefusal } from './member-names.ts';
import type { MemberSasl } from './member-sasl.ts';
import { PeerHandshake } from './peer-handshake.ts';
import { PendingPeers } from './pending-peers.ts';

/** The settings and credentials of `MemberSecurity`. */
export interface MemberSecurityOptions {
  readonly config: MemberSecurityConfig;
  /** Null without `sslQuorum` and `portUnification`. */
  readonly tls: TlsEndpoint | null;
  /** Null without `quorum.auth.enableSasl`. */
  readonly sasl: MemberSasl | null;
  /** Time limit for all steps of an accepted connection, ms. */
  readonly timeoutMs: number;
}

/**
 * Authenticates the connections between members. The steps, as far as they are configured: TLS, the
 * hello of an election, SASL. The engine learns of a connection only after the last one.
 */
export class MemberSecurity implements PeerSecurity {
  readonly tls: TlsEndpoint | null;
  readonly sasl: MemberSasl | null;
  /** The members whose certificate had expired at the last dial, with its end in ms since 1970. */
  readonly expiredMembers: Map<number, number> = new Map();
  /** The members whose last dial has failed for their certificate or in SASL, with the reason. */
  readonly failedHandshakes: Map<number, string> = new Map();
  /** The certificates of removed members. */
  readonly blocked: BlockedCertificates = new BlockedCertificates();
  readonly #config: MemberSecurityConfig;
  readonly #log: Log;
  readonly #pending: PendingPeers;
  readonly #tlsDeadlines: DeadlineQueue<PeerHandshake>;
  /** The pending peers whose TLS handshake is in progress, oldest first. */
  readonly #inTls = new Set<PeerHandshake>();

  constructor(
    { config, tls, sasl, timeoutMs }: MemberSecurityOptions,
    { clock, log }: SecurityEnvironment,
  ) {
    this.tls = tls;
    this.#config = config;
    this.sasl = sasl;
    this.#log = log;
    this.#pending = new PendingPeers(clock, timeoutMs);
    this.#tlsDeadlines = new DeadlineQueue(clock, config.tls.handshakeTimeoutMs, (handshake) => {
      handshake.abort(
        'it has not completed a handshake within ssl.quorum.handshakeDetectionTimeoutMillis',
      );
    });
  }

  accept(socket: Socket, protocol: PeerProtocol, onDone: (peer: AuthenticatedPeer) => void): void {
    const handshake = new PeerHandshake(socket);
    const link = new Link(handshake.address, protocol, 'accepted');
    this.#pending.add(handshake);
    const steps = this.#acceptSteps(handshake, link).finally(() => {
      this.#pending.remove(handshake);
      this.#inTls.delete(handshake);
      this.#tlsDeadlines.remove(handshake);
    });
    steps.then(
      (isAuthenticated) =>
        isAuthenticated ? onDone(this.#release(handshake, link)) : socket.destroy(),
      ({ message }: Error) => {
        handshake.abort(message);
        const { address } = link;
        // Others must not be able to hide the line about a member behind their own.
        const source = this.#pending.isKnown(address) ? address : 'others';
        logRefusal(
          this.#log,
          `peer refused ${protocol} ${source} ${link.stage}`,
          `refused a connection from ${address} to the ${protocol} port: ${message}`,
          { address },
        );
      },
    );
  }

  dial(socket: Socket, target: DialTarget, onDone: (peer: AuthenticatedPeer) => void): void {
    const {
      host,
      port,
      hello,
      claim: expected = { id: null, hosts: [host], memberHosts: [host] },
    } = target;
    const handshake = new PeerHandshake(socket);
    const link = new Link(
      handshake.address,
      hello === undefined ? 'quorum' : 'election',
      'dialled',
    );
    if (expected.hosts.includes(host)) this.#pending.addKnown(link.address);
    this.#dialSteps(handshake, link, target, expected).then(
      () => {
        this.#noteOutcome(host, expected, null);
        this.#logLink(link, expected);
        onDone(this.#release(handshake, link));
      },
      ({ message }: Error) => {
        handshake.abort(message);
        if (handshake.isCancelled) return;
        const member = expected.hosts.length > 0 ? expected.id : 'others';
        this.#noteOutcome(host, expected, link.stage === 'sasl' ? 'SASL fails' : link.refusal);
        this.#log.warnRateLimited(
          `peer not connected ${member} ${link.stage}`,
          `cannot connect to ${describeServer(expected)} at ${bracketed(host)}:${port}: ${message}`,
        );
      },
    );
  }

  close(): void {
    this.#pending.close();
    this.#tlsDeadlines.clear();
  }

  /** The host may come from a hello, and then says nothing about the member. */
  #noteOutcome(host: string, { id, hosts }: ExpectedServer, failure: string | null): void {
    if (id === null || !hosts.includes(host)) return;
    if (failure === null) this.failedHandshakes.delete(id);
    else this.failedHandshakes.set(id, failure);
  }

  /** Returns false if the peer closes without a byte, as health checks do. */
  async #acceptSteps(handshake: PeerHandshake, link: Link): Promise<boolean> {
    const { tls } = this;
    if (tls !== null) this.#tlsDeadlines.add(handshake);
    const firstByte = await handshake.peek();
    this.#tlsDeadlines.remove(handshake);
    if (firstByte === null) return false;
    if (hasProxyHeader(handshake.unreadBytes)) throw new Error(proxyHeaderReason);
    link.isTls = firstByte === tlsFirstByte;
    if (!link.isTls && this.#config.sslQuorum && !this.#config.portUnification) {
      throw new Error(
        'it does not use TLS; set sslQuorum=true there, or portUnification=true here during a rolling change',
      );
    }
    await handshake.wait(new Promise<void>((start) => this.#pending.schedule(handshake, start)));
    if (link.isTls) {
      if (tls === null)
        throw new Error('it uses TLS; set portUnification=true or sslQuorum=true here');
      if (tls.refuses(link.address)) throw new Error(refusals.penalty.reason);
      this.#enterTls(handshake);
      this.#tlsDeadlines.add(handshake);
      await this.#startTls(handshake, link, tls);
    }
    link.stage = 'hello';
    const hello = link.protocol === 'election' ? await readHello(handshake) : null;
    // Silent peers stay here, where they cannot displace a member.
    if (hello === null && (await handshake.peek()) === null) return false;
    if (this.sasl !== null) await this.#acceptSasl(handshake, link, this.sasl);
    if (hello !== null) handshake.unread(hello);
    return true;
  }

  /** Limits the chains that an address can deliver in one turn, before it gets a penalty. */
  #enterTls(handshake: PeerHandshake): void {
    this.#inTls.add(handshake);
    const ofAddress = [...this.#inTls].filter(({ address }) => address === handshake.address);
    for (const old of ofAddress.slice(0, -serverLimits.peerTlsHandshakesPerAddressMax))
      old.abort('its address has too many TLS handshakes in progress');
  }

  async #acceptSasl(handshake: PeerHandshake, link: Link, sasl: MemberSasl): Promise<void> {
    const isRequired = this.#config.serverRequireSasl;
    // A member without SASL may have nothing to say after its hello.
    const next = await (isRequired ? handshake.peek() : handshake.peekUntilDeadline());
    if (next === quorumAuthFirstByte) {
      link.stage = 'sasl';
      link.principal = await sasl.accept(handshake);
      link.hasSasl = true;
    } else if (isRequired) {
      const cause = next === null ? 'it gets no Kerberos ticket, as its log would say, or ' : '';
      throw new Error(
        `${cause}it does not use SASL; set quorum.auth.learnerRequireSasl=true there`,
      );
    }
  }

  async #dialSteps(
    handshake: PeerHandshake,
    link: Link,
    { host, hello }: DialTarget,
    expected: ExpectedServer,
  ): Promise<void> {
    if (this.tls !== null && this.#config.sslQuorum) {
      link.isTls = true;
      await this.#startTls(handshake, link, this.tls, expected.id);
      const refusal = this.#refusalOf(link, expected);
      if (refusal !== null) {
        link.refusal = 'its certificate lacks the host or name of that member';
        throw new Error(refusal);
      }
    }
    if (hello !== undefined) handshake.write(hello);
    if (this.sasl === null || !this.#config.learnerRequireSasl) return;
    link.stage = 'sasl';
    // The host may come from a hello, and then must not choose the principal of a member.
    await this.sasl.initiate(
      handshake,
      expected.hosts.includes(host) ? host : (expected.hosts[0] ?? host),
    );
    link.hasSasl = true;
  }

  async #startTls(
    handshake: PeerHandshake,
    link: Link,
    tls: TlsEndpoint,
    dialledId: number | null = null,
  ): Promise<void> {
    const { address } = link;
    link.stage = 'tls';
    const { certificate, refusal } = await handshake.startTls(
      (socket, received) =>
        link.direction === 'accepted'
          ? tls.accept(socket, received, { address, isSuspect: !this.#pending.isKnown(address) })
          : tls.connect({ socket }),
      (socket) => {
        this.#tlsDeadlines.remove(handshake);
        this.#inTls.delete(handshake);
        return tls.verify(socket);
      },
    );
    link.stage = 'certificate';
    link.certificate = certificate;
    if (dialledId !== null) {
      const end = refusal?.code === 'CERT_HAS_EXPIRED' && certificate?.x509.validTo;
      if (end) this.expiredMembers.set(dialledId, Math.min(Date.parse(end), Date.now()));
      else this.expiredMembers.delete(dialledId);
    }
    if (refusal === null) return this.#requireUnblocked(handshake, certificate);
    link.refusal = refusal.reason;
    throw new Error(
      certificate === null ? refusal.reason : `${certificate.subject}: ${refusal.reason}`,
    );
  }

  #requireUnblocked({ socket }: PeerHandshake, certificate: PeerCertificate | null): void {
    const client = clientOfCertificate(certificate);
    if (this.blocked.has(client)) throw new Error(blockedReason(client));
    this.blocked.watch(socket, client);
  }

  #release(handshake: PeerHandshake, link: Link): AuthenticatedPeer {
    const checkClaim = (expected: ExpectedServer): string | null => {
      const refusal = this.#refusalOf(link, expected);
      if (refusal !== null) {
        recordRefusal(this.#log, `refused ${describeServer(expected)}: ${refusal}`, {
          address: link.address,
        });
        return refusal;
      }
      if (link.certificate !== null || link.hasSasl) this.#pending.addKnown(link.address);
      this.#logLink(link, expected);
      return null;
    };
    return { ...handshake.release(), isTls: link.isTls, checkClaim };
  }

  #refusalOf(link: Link, expected: ExpectedServer): string | null {
    const { tls, allowedNames } = this.#config;
    const verifiesHosts =
      tls.hostnameVerification && (link.direction === 'dialled' || tls.clientHostnameVerification);
    const refusal = link.isTls
      ? certificateRefusal(link, expected, { verifiesHosts, allowedNames })
      : null;
    return refusal ?? (link.principal === null ? null : principalRefusal(link.principal, expected));
  }

  #logLink(link: Link, expected: ExpectedServer): void {
    const { address, direction, certificate, principal } = link;
    const kind = `${link.isTls ? 'TLS' : 'plain'}${link.hasSasl ? ' with SASL' : ''}`;
    this.#log.info(`${link.protocol} link with ${describeServer(expected)}: ${kind}`, {
      direction,
      address,
      certificate: certificate?.subject,
      principal: principal ?? undefined,
    });
  }
}

/** A connection, and what its peer has proved so far. */
class Link {
  readonly address: string;
  readonly protocol: PeerProtocol;
  readonly direction: 'accepted' | 'dialled';
  /** Why its certificate was refused. Any visitor may see the text, so it has no names. */
  refusal: string | null = null;
  /** Failures are logged once a minute for each stage. */
  stage: 'new' | 'tls' | 'certificate' | 'hello' | 'sasl' = 'new';
  isTls = false;
  hasSasl = false;
  certificate: PeerCertificate | null = null;
  principal: string | null = null;

  constructor(address: string, protocol: PeerProtocol, direction: Link['direction']) {
    this.address = address;
    this.protocol = protocol;
    this.direction = direction;
  }
}

/** Reads the bytes of an election's hello, and none after it. */
async function readHello(handshake: PeerHandshake): Promise<Uint8Array> {
  const reader = new InitialMessageReader();
  const parts: Uint8Array[] = [];
  while (reader.message === null) {
    const part = await handshake.read(reader.missingBytes);
    parts.push(part);
    reader.push(part, 0, part.length);
    if (reader.malformed !== null)
      throw new Error(`its first message is malformed: ${reader.malformed}`);
  }
  return Buffer.concat(parts);
}

function describeServer({ id }: ExpectedServer): string {
  return id === null ? 'a server without an id' : `server ${id}`;
}

/** The type of a handshake record. A hello begins with 0xff or 0, a learner's packet with 0. */
const tlsFirstByte = 0x16;

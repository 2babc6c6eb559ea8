import type { SaslClientStep } from '@meerkat/protocol';

/**
 * The client's access to its environment: streams, time, randomness and DNS. `node/` implements
 * them on Node, `testing/` and the simulator in memory with virtual time.
 *
 * Contract: a port never calls back before the call that caused it has returned, and callbacks
 * never overlap.
 */
export interface ClientPorts {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  /** Without it `dns-srv://` is an error, and the transport receives names instead of addresses. */
  readonly resolver?: Resolver;
  /** Starts a GSSAPI exchange with the server on `host`. Without it, GSSAPI fails. */
  readonly kerberos?: (credential: KerberosCredential, host: string) => SaslMechanism;
  /** Tells the user why a call waits for long. Without it, nobody is told. */
  readonly warn?: (message: string) => void;
}

/** A server of the connect string. */
export interface HostPort {
  /** A name or an address; an IPv6 address without brackets. */
  readonly host: string;
  readonly port: number;
  /** The address to dial, one of the addresses of `host`. By default `host` itself is dialed. */
  readonly address?: string;
}

/** Opens streams to servers. */
export interface Transport {
  /** Starts to connect; `handler.onOpen` or `handler.onClosed` follows in a later event. */
  dial(server: HostPort, handler: StreamHandler): Stream;
}

/** Receives the events of a stream. None follows after `onClosed` or `Stream.close`. */
export interface StreamHandler {
  /** The server has accepted the TCP connection, and a TLS handshake precedes `onOpen`. */
  onAccepted?(): void;
  /** The stream is open: bytes may be written. */
  onOpen(): void;
  /** Bytes arrived. The handler owns the array: the transport never writes to it again. */
  onBytes(bytes: Uint8Array): void;
  /** The bytes that `Stream.write` buffered were sent: `unsentBytes` is 0 again. */
  onDrained(): void;
  /** The stream closed, or failed to open; `cause` is null when the server closed it normally. */
  onClosed(cause: Error | null): void;
}

/** A stream to one server. */
export interface Stream {
  /**
   * Sends bytes.
   *
   * @returns true when the caller may reuse the array at once; false when the stream owns it from
   * now on, and `onDrained` follows
   */
  write(bytes: Uint8Array): boolean;
  /** Bytes accepted by `write` and not yet by the socket. */
  readonly unsentBytes: number;
  /** Closes the stream after the bytes already written, as long as the server reads them. */
  close(): void;
}

/** Looks up names. */
export interface Resolver {
  /** Looks up all addresses of a name, IPv4 and IPv6, and calls back once in a later event. */
  resolveHost(name: string, callback: HostCallback): void;
  /** Looks up the SRV records of a name and calls back once in a later event. */
  resolveSrv(name: string, callback: SrvCallback): void;
}

/** Receives the addresses of a name, in the system's order of preference; none with an error. */
export type HostCallback = (error: Error | null, addresses: readonly string[]) => void;

/** Receives the SRV records of a name; none with an error. */
export type SrvCallback = (error: Error | null, records: readonly SrvRecord[]) => void;

/** An SRV record without priority and weight, which ZooKeeper ignores. */
export interface SrvRecord {
  readonly name: string;
  readonly port: number;
}

/** Identifies a timer for `Clock.cancelTimer`. */
export type TimerHandle = object | number;

/** Time, timers, and the end of the current turn of the event loop. */
export interface Clock {
  /** Monotonic time in ms since an arbitrary origin. */
  nowMs(): number;
  /** Calls `callback` once, after at least `delayMs`. */
  startTimer(delayMs: number, callback: () => void): TimerHandle;
  /** Cancels a timer. No effect when it has fired. */
  cancelTimer(handle: TimerHandle): void;
  /** Calls `callback` after the current event and the promise callbacks that follow from it. */
  endOfTurn(callback: () => void): void;
}

/** Random numbers for shuffling servers and spreading reconnects. Not for secrets. */
export interface Random {
  /** A whole number n with 0 <= n < bound. `bound` is at most 2^32. */
  below(bound: number): number;
}

/** Credentials for SASL GSSAPI, which needs the package `koffi` and MIT Kerberos. */
export interface KerberosCredential {
  readonly mechanism: 'GSSAPI';
  /** The client's principal. Default: that of the ticket cache, or the first of the keytab. */
  readonly principal?: string | undefined;
  /** Path of a keytab, with which the client gets and renews its tickets. Default: none. */
  readonly keytab?: string | undefined;
  /** The ticket cache, if there is no keytab. Default: that of `kinit`. */
  readonly ticketCache?: string | undefined;
  /** A server has to prove `<service>/<its host in the connect string>`. Default `zookeeper`. */
  readonly service?: string | undefined;
  /** The principal of all servers, if they share one. Replaces `service`. */
  readonly serverPrincipal?: string | undefined;
}

/** The client's side of one SASL exchange. */
export interface SaslMechanism {
  /**
   * Handles a token of the server; the first one is empty. A `SaslError` ends the session, any
   * other error only the connection.
   */
  step(token: Uint8Array): Promise<SaslClientStep>;
  /** Ends the exchange, also during a step. Idempotent. */
  close(): void;
}

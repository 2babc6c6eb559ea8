/** The result of a token on the client's side of a SASL exchange. */
export interface SaslClientStep {
  /** The token to send; null when there is none. */
  readonly token: Uint8Array | null;
  /** Whether the server has proved its identity. It can still refuse `token`. */
  readonly isComplete: boolean;
}

/** The result of a token on the server's side of a SASL exchange. */
export interface SaslServerStep {
  /** The token to send; null when there is none. */
  readonly token: Uint8Array | null;
  /** The user or Kerberos principal that the client has proved; null until the last step. */
  readonly user: string | null;
}

/** SASL authentication failed. The message is the reason, and never contains a secret. */
export class SaslError extends Error {
  override readonly name: string = 'SaslError';
}

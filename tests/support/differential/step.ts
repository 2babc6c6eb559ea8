/** A request as data, so that a run can be repeated, shortened and printed. */
export interface DifferentialRequest {
  readonly type: number;
  readonly xid: number;
  /** Header and record. */
  readonly payload: Uint8Array;
  /** A description for error messages. */
  readonly text: string;
  /** The paths in the request, to find related steps. */
  readonly paths: readonly string[];
}

/** An action of one session. The next step begins after both servers have replied to this one. */
export type Step = RequestsStep | ConnectionStep | BytesStep;

/** Requests that are sent in one write. */
export interface RequestsStep {
  readonly kind: 'requests';
  readonly session: number;
  readonly requests: readonly DifferentialRequest[];
  /**
   * The last request closes the connection. Then the session is resumed, or a new one is opened.
   */
  readonly closes?: 'connection' | 'session';
}

/** An action on the connection. */
export interface ConnectionStep {
  readonly kind:
    | 'reconnect'
    /** Resumes the session, after an attempt with a wrong password. */
    | 'reconnect-wrong-password'
    /** Resumes the session, after an attempt with an unknown session id. */
    | 'reconnect-unknown-session'
    /** Resumes the session, after an attempt with a zxid from the future. */
    | 'reconnect-future-zxid'
    /** Resumes the session with the old connect request without readOnly. */
    | 'reconnect-old-form';
  readonly session: number;
}

/** Sends bytes that close the connection without a reply, and connects again. */
export interface BytesStep {
  readonly kind: 'bytes';
  readonly session: number;
  readonly bytes: Uint8Array;
  readonly text: string;
}

/** Formats a step as one line. */
export function describeStep(step: Step): string {
  switch (step.kind) {
    case 'requests': {
      const closes = step.closes === undefined ? '' : ` (closes the ${step.closes})`;
      return `session ${step.session}: ${step.requests.map((request) => request.text).join('; ')}${closes}`;
    }
    case 'bytes':
      return `session ${step.session}: ${step.text}`;
    default:
      return `session ${step.session}: ${step.kind}`;
  }
}

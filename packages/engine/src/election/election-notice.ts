/** An event of the election port for the log. */
export interface ElectionNotice {
  readonly kind:
    | 'listening'
    | 'refused stream'
    | 'unknown server'
    | 'own id'
    | 'other id'
    | 'malformed notification'
    | 'malformed configuration'
    | 'other configuration';
  /** The id of the other server; null when it is unknown. */
  readonly sid: number | null;
  /** A description of the event. */
  readonly text: string;
}

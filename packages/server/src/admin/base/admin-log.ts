/** The log of the server. Lines must not contain headers, cookies or queries of requests. */
export interface AdminLog {
  info(message: string, fields?: AdminLogFields): void;
  /** After the first warning with a message, the next ones are only counted for a minute. */
  warn(message: string, fields?: AdminLogFields): void;
}

/** Additional fields of a log line. */
export type AdminLogFields = Readonly<Record<string, unknown>>;

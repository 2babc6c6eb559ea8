/**
 * A request that has failed. Routes and the answers of the main thread throw it, and the visitor
 * receives `{"code", "message", "hint"}`.
 */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** A code of ZooKeeper, like `NONODE`, or one of the admin server, like `UNKNOWNHOST`. */
  readonly code: string;
  /** The remedy. */
  readonly hint: string;
  readonly status: number;
  readonly details: Readonly<Record<string, unknown>>;

  /** @param message the operation that has failed, and the reason */
  constructor(code: string, message: string, hint: string, options: ApiErrorOptions = {}) {
    super(message);
    this.code = code;
    this.hint = hint;
    this.status = options.status ?? statusByCode[code] ?? 500;
    this.details = options.details ?? {};
  }

  /** The body of the response. */
  toJSON(): object {
    return { code: this.code, message: this.message, hint: this.hint, ...this.details };
  }
}

/** Options of an `ApiError`. */
export interface ApiErrorOptions {
  /** The HTTP status. Default: the usual one of the code, or 500. */
  readonly status?: number;
  /** Further fields of the body. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/** The answer to an unexpected exception, whose text is only logged. */
export function internalError(): ApiError {
  return new ApiError(
    'SYSTEMERROR',
    'The request failed because of an internal error.',
    'The log of the server has the details. Please report them.',
  );
}

const statusByCode: Readonly<Record<string, number>> = {
  BADARGUMENTS: 400,
  INVALIDACL: 400,
  NOCHILDRENFOREPHEMERALS: 400,
  AUTHFAILED: 401,
  NOTSIGNEDIN: 401,
  NOAUTH: 403,
  FORBIDDEN: 403,
  NONODE: 404,
  NOTFOUND: 404,
  UNKNOWNSESSION: 404,
  BADMETHOD: 405,
  TOOSLOW: 408,
  NODEEXISTS: 409,
  NOTEMPTY: 409,
  NOHANDOVER: 409,
  CANNOTUNDO: 409,
  CONFLICT: 409,
  CANCELLED: 409,
  TOOOLD: 410,
  BADVERSION: 412,
  TOOLARGE: 413,
  BADCONTENTTYPE: 415,
  UNKNOWNHOST: 421,
  THROTTLEDOP: 429,
  CONNECTIONLOSS: 503,
  NOTSERVING: 503,
  OPERATIONTIMEOUT: 503,
};

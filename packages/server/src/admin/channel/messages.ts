import type { ApiError } from '../base/api-error.ts';

/** A message of the admin thread. `ask` and `next` get exactly one reply. */
export type ToMain =
  | { readonly kind: 'tell'; readonly name: string; readonly args: unknown[] }
  | { readonly kind: 'ask'; readonly id: number; readonly name: string; readonly args: unknown[] }
  | { readonly kind: 'next'; readonly id: number }
  | { readonly kind: 'cancel'; readonly id: number };

/** A message of the main thread. */
export type ToAdmin =
  QueryReply | { readonly kind: 'notice'; readonly name: string; readonly payload: unknown };

/** The reply to a query. After a part, the query waits for `next` or `cancel`. */
export type QueryReply =
  | { readonly kind: 'result' | 'part'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'error'; readonly id: number; readonly error: ErrorFields };

/** An `ApiError` in a message, which does not keep classes. */
export type ErrorFields = Pick<ApiError, 'code' | 'message' | 'hint' | 'status' | 'details'>;

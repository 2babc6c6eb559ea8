/* The names of earlier releases: see docs/reference/upgrading.md#promises-between-versions. */

import type { MultiLease } from './locks/multi-lock.ts';
import type { WriteLease } from './locks/read-write-lock.ts';
import { LeaseLostError } from './primitives/errors.ts';
import type { Lease } from './primitives/lease.ts';
import { deleteGuaranteed } from './primitives/znodes.ts';

/** @deprecated Use `deleteGuaranteed`. */
export const deleteSurely: typeof deleteGuaranteed = deleteGuaranteed;

/** @deprecated Use `LeaseLostError`. */
export const HoldLostError: typeof LeaseLostError = LeaseLostError;

/** @deprecated Use `LeaseLostError`. */
export type HoldLostError = LeaseLostError;

/** @deprecated Use `Lease`. */
export type Held = Lease;

/** @deprecated Use `WriteLease`. */
export type HeldWrite = WriteLease;

/** @deprecated Use `MultiLease`. */
export type HeldTogether = MultiLease;

import { NodeExistsError } from '../../base/errors.ts';
import { NumbersUsedUpError } from './errors.ts';

/**
 * Checks that the sequence number of a new znode still tells the order of creation. The counter of
 * a parent has 32 bits. After its end ZooKeeper 3.8 gives 2147483647 to every znode, and other
 * versions continue with negative numbers.
 *
 * @param number the ten digits that the server appended
 * @param failed what failed, as in `Lock /m was not acquired`
 * @throws NumbersUsedUpError
 */
export function validateSequenceNumber(number: string, parent: string, failed: string): void {
  if (/^\d{10}$/.test(number) && Number(number) < lastNumber) return;
  throw numbersUsedUp(number, parent, failed);
}

/**
 * Returns the error for a sequential create that has failed. NODEEXISTS is the answer of Meerkat at
 * the end of the counter, and that of ZooKeeper when the last number gives a name twice.
 */
export function explainFailedCreate(error: unknown, parent: string, failed: string): unknown {
  if (!(error instanceof NodeExistsError)) return error;
  return numbersUsedUp(String(lastNumber), parent, failed);
}

/** The error for a sequence number past the end of the counter. */
export function numbersUsedUp(number: string, parent: string, failed: string): NumbersUsedUpError {
  return new NumbersUsedUpError(
    `${failed}: ${parent} has used up its sequence numbers after 2^31 changes (its counter is at ${number}). Delete ${parent} while it is not in use, or use another path`,
  );
}

const lastNumber = 0x7fffffff;

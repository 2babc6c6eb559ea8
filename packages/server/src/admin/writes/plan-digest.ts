import { createHash, hash as hashOnce } from 'node:crypto';
import type { Expectation } from '@meerkat/protocol';
import type { CheckedSeries, Digests, LiveZnode, ReadableTree } from '@meerkat/subtree';
import { changedError, type Subject } from './stopped-error.ts';

/** The digest of plans. */
export function hash(texts: Iterable<string>): string {
  const sum = createHash('sha256');
  for (const text of texts) sum.update(text);
  return sum.digest('base64url');
}

/**
 * The digests of a series. The unordered one adds up the hashes of its texts. Collisions of sums
 * are easier to find than those of their hash, so that has 512 bits.
 */
export const digests: Digests = {
  hash,
  newSum() {
    let sum = 0n;
    return {
      add(text) {
        sum += BigInt(`0x${hashOnce('sha512', text)}`);
      },
      digest: () => hash([sum.toString(16)]),
    };
  },
};

/** @throws ApiError BADVERSION if the request has the digest of another plan */
export function requireDigest(shown: string | undefined, digest: string): void {
  if (shown !== undefined && shown !== digest)
    throw changedError('The plan or its znodes have changed since the preview.', undefined);
}

/**
 * The digest of the preview of a series. Besides the hash of its plans, it has their newest zxid,
 * which tells later what has changed, and the identity of the root, which `acceptChanges` keeps.
 */
export class ShownDigest {
  readonly #hash: string;
  readonly #zxid: number;
  /** What the root of the subtree has to be. */
  readonly root: Expectation;

  constructor(text: string) {
    const [plans = '', ...numbers] = text.split('.');
    const [zxid = 0, czxid = 0, aversion = 0] = numbers.map((each) => Number(each) || 0);
    [this.#hash, this.#zxid, this.root] = [plans, zxid, { czxid, aversion }];
  }

  static format(plans: string, { newest }: Planned, root: LiveZnode | undefined): string {
    return [plans, newest.zxid, root?.czxid ?? 0, root?.aversion ?? 0].join('.');
  }

  /** @throws ApiError BADVERSION if the root is another znode now, or has another ACL */
  requireRoot(path: string, root: LiveZnode | undefined): void {
    if (root?.czxid === this.root.czxid && root?.aversion === this.root.aversion) return;
    throw changedError(`${path} was replaced, or has another ACL, since the preview.`, path);
  }

  /** @throws ApiError BADVERSION if these are other plans than those of the preview */
  requirePlans(plans: string, { newest }: Planned, { path, canAccept }: Subject): void {
    if (plans === this.#hash) return;
    const changed = newest.changedAfter(this.#zxid);
    const subject = changed ?? `The plan for ${path}, or one of its znodes,`;
    throw changedError(`${subject} has changed since the preview.`, changed ?? path, canAccept);
  }
}

type Planned = Pick<CheckedSeries, 'newest'>;

/** Returns the root of a subtree, without its value; undefined if it cannot be read. */
export async function readRoot(tree: ReadableTree, path: string): Promise<LiveZnode | undefined> {
  const [znode] = await tree.read([path], false);
  return typeof znode === 'object' ? znode : undefined;
}

import type { Digests } from '@meerkat/subtree';

/** Digests that are the texts themselves, and so have no collisions. */
export const plainDigests: Digests = {
  hash: (texts) => [...texts].join('\n'),
  newSum() {
    const texts: string[] = [];
    return { add: (text) => void texts.push(text), digest: () => texts.sort().join('\n') };
  },
};

/**
 * Returns the items that follow `after` in the order of their keys. Unlike an offset, a key stays
 * valid when earlier items disappear.
 *
 * @param keyOf returns a different text for each item
 */
export function pageOf<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
  { after = '', limit }: { readonly after?: string; readonly limit: number },
): { items: Item[]; next: string | null } {
  const rest = items
    .map((item) => ({ item, key: keyOf(item) }))
    .filter(({ key }) => key > after)
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const page = rest.slice(0, limit);
  const next = rest.length > limit ? (page.at(-1)?.key ?? null) : null;
  return { items: page.map(({ item }) => item), next };
}

/** Returns a key that sorts large numbers first, to three decimals, and null last. */
export function descendingKey(value: number | null): string {
  return String(9e15 - Math.round((value ?? -1) * 1000));
}

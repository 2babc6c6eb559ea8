/**
 * Returns the path of a member's zoo.cfg as other members have it. That is the same one for all,
 * except in the folders of `meerkat init`, which are named after the ids.
 */
export function filesOfMembers(file: string, ownId: number, ids: readonly number[]): string[] {
  const folder = new RegExp(`(?<=^|[\\\\/])zk${ownId}(?=[\\\\/][^\\\\/]+$)`);
  return [...new Set(ids.map((id) => file.replace(folder, `zk${id}`)))];
}

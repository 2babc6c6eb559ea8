/** Changes the members of a folder without its ensemble. */
import { memberWriter, newMembers, setMembers } from '../folder/change-ensemble.ts';
import type { InitFolder } from '../folder/init-folder.ts';
import type { Member } from '../folder/manifest.ts';

/** Writes the directories of further members, and returns them. */
export async function addMembers(
  folder: InitFolder,
  hosts: string,
  days: number,
): Promise<Member[]> {
  const manifest = await folder.readManifest();
  const members = [...manifest.members];
  const added = newMembers(folder, manifest, hosts, 'the host');
  const write = await memberWriter(folder, manifest, days);
  for (const member of added) {
    members.push(member);
    await write(member, members);
  }
  await setMembers(folder, members);
  return added;
}

/** Takes a member out of the manifest and of all lists. Its directory stays. */
export async function removeMember(folder: InitFolder, id: number): Promise<void> {
  const { members } = await folder.readManifest();
  await setMembers(
    folder,
    members.filter((member) => member.id !== id),
  );
}

import type { UnlistedMember } from '@meerkat/api';
import { explainUnlistedMember } from '@meerkat/api/text';
import { language } from '../language/translate.ts';
import { Notice } from './status.tsx';

/** Says which members do not list their clients, and how to change that. */
export function UnlistedMembers({ members }: { members: readonly UnlistedMember[] }) {
  return (
    <>
      {members.map((member) => (
        <Notice key={member.id} tone="info">
          {explainUnlistedMember(member, language.value)}
        </Notice>
      ))}
    </>
  );
}

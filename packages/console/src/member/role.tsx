import type { ClusterMember } from '@meerkat/api';
import { isServing, stateText } from '@meerkat/api/text';
import { language } from '../language/translate.ts';
import { Badge, type Tone } from '../widgets/status.tsx';

/** The role of a member, or the reason why it has none. */
export function Role({ member }: { member: ClusterMember }) {
  const text = stateText(member.state, language.value);
  if (member.state === 'leader')
    return (
      <Badge tone="info" icon="leader">
        {text}
      </Badge>
    );
  const tone = isServing(member.state) ? undefined : toneOf(member);
  return (
    <Badge tone={tone} icon={tone}>
      {text}
    </Badge>
  );
}

/** How much attention a member needs. */
export function toneOf({ state, slow, syncOverdueMs }: ClusterMember): Tone {
  if (state === 'unreachable' || syncOverdueMs !== undefined) return 'critical';
  return isServing(state) && slow === null ? 'ok' : 'warning';
}

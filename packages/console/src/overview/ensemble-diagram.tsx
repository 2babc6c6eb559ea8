import type { ClusterMember } from '@meerkat/api';
import { isServing, stateText } from '@meerkat/api/text';
import { limits } from '../base/limits.ts';
import { language, t } from '../language/translate.ts';
import { toneOf } from '../member/role.tsx';

const heightPx = 128;
const leaderY = 21;

/**
 * The leader above the other members, with a line to each. Without a leader its place is empty.
 * The table of members has the same facts for screen readers.
 */
export function EnsembleDiagram({ members }: { members: readonly ClusterMember[] }) {
  if (members.length < 2 || members.length > limits.drawnMembers) return null;
  const leader = members.find(({ state }) => state === 'leader');
  const others = members.filter((member) => member !== leader);
  const width = Math.max(280, others.length * 76);
  const middle = width / 2;
  return (
    <svg class="diagram" width={width} viewBox={`0 0 ${width} ${heightPx}`} aria-hidden="true">
      {others.map((member, index) => {
        const x = (width * (index + 0.5)) / others.length;
        const isLinked = leader !== undefined && isServing(member.state);
        return (
          <g key={member.id} class={`${toneOf(member)} ${isLinked ? '' : 'detached'}`}>
            <path d={`M${middle} 38C${middle} 66 ${x} 44 ${x} 74`} />
            <circle cx={x} cy={90} r={16} />
            <text x={x} y={90}>
              {member.id}
            </text>
            <text class="caption" x={x} y={119}>
              {member.slow ? t('slow') : stateText(member.state, language.value)}
            </text>
          </g>
        );
      })}
      <g class={leader ? `${toneOf(leader)} leading` : 'critical detached'}>
        <circle cx={middle} cy={leaderY} r={18} />
        <text x={middle} y={leaderY}>
          {leader?.id ?? '?'}
        </text>
        <text class="caption beside" x={middle + 27} y={leaderY}>
          {leader ? stateText('leader', language.value) : t('No leader')}
        </text>
      </g>
    </svg>
  );
}

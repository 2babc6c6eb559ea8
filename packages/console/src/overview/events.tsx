import type { Cluster, ClusterEvent } from '@meerkat/api';
import { eventText } from '@meerkat/api/text';
import { limits } from '../base/limits.ts';
import { linkTo } from '../base/route.ts';
import { formatAge } from '../language/format.ts';
import { language, t } from '../language/translate.ts';
import { Section } from '../widgets/layout.tsx';
import { Status, type Tone } from '../widgets/status.tsx';
import { Time } from '../widgets/values.tsx';

const tones: Record<ClusterEvent['kind'], Tone> = {
  started: 'info',
  leaderElected: 'ok',
  leaderLost: 'critical',
  memberJoined: 'ok',
  memberLost: 'critical',
  membersChanged: 'info',
  sessionExpired: 'warning',
  slowSync: 'warning',
  stall: 'warning',
  snapshotFailed: 'critical',
};

/** The last events that this member has seen, and the members that its leader has lost. */
export function Events({ cluster }: { cluster: Cluster }) {
  return (
    <Section title={t('Last events')}>
      <ol class="card events" aria-label={t('Last events')}>
        {cluster.events.map((event) => {
          const { kind, timeMs, member, session } = event;
          const text = eventText(event, cluster, language.value);
          return (
            <li key={`${kind} ${timeMs} ${member}`}>
              <Status tone={event.handedOver ? 'info' : event.wasAway ? 'warning' : tones[kind]}>
                {session ? <a href={linkTo('clients', { session })}>{text}</a> : text}
              </Status>
              <Time ms={timeMs} />
            </li>
          );
        })}
      </ol>
    </Section>
  );
}

/** Mentions a recent loss of the leader, which the health no longer shows after the election. */
export function RecentElection({ cluster }: { cluster: Cluster }) {
  const [lost, elected] = ['leaderLost', 'leaderElected'].map((kind) =>
    cluster.events.find((event) => event.kind === kind),
  );
  if (!lost || !elected || elected.timeMs < lost.timeMs) return null;
  if (cluster.nowMs - lost.timeMs > limits.recentElectionMs) return null;
  return (
    <p>
      {t('{age}: {lost}; {elected}.', {
        age: formatAge(Math.max(1000, cluster.nowMs - lost.timeMs)),
        lost: eventText(lost, cluster, language.value),
        elected: eventText(elected, cluster, language.value),
      })}
    </p>
  );
}

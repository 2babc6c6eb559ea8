import type { ChangesPage, PastPoint, PastRange } from '@meerkat/api';
import { useEffect, useState } from 'preact/hooks';
import { useServerNow } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { linkWith, navigate, route, setParameters } from '../base/navigation.ts';
import { withQuery } from '../base/route.ts';
import { zxidBefore } from '../base/zxids.ts';
import { getJson } from '../data/request.ts';
import { useAction } from '../data/use-action.ts';
import { useQuery } from '../data/use-query.ts';
import { formatMoment } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Button } from '../widgets/buttons.tsx';
import { Failure } from '../widgets/failure.tsx';
import { Icon } from '../widgets/icon.tsx';

/** Sets the parameter `at`: the time or zxid of the tree. The right end is the present. */
export function TimeSlider({ path, point }: { path: string; point: PastPoint | undefined }) {
  const { at } = route.value.parameters;
  const nowMs = useServerNow();
  const since = useQuery<PastRange>('/past', limits.slowRefreshMs).data?.since;
  // The right end stays in place while the past is shown, so that the thumb does not drift.
  const [moved, setMoved] = useState<{ position: number; endMs: number; isPending: boolean }>();
  const chosenMs = at?.startsWith('0x') ? point?.time : Number(at);
  const endMs = moved && (at || moved.isPending) ? Math.max(moved.endMs, chosenMs || 0) : nowMs;
  const startMs = since ?? endMs;
  const stepMs = Math.max(1, (endMs - startMs) / steps);
  const timeAt = (position: number) =>
    position < steps ? Math.ceil(startMs + position * stepMs) : undefined;
  useEffect(() => {
    if (!moved?.isPending) return undefined;
    const timer = setTimeout(() => {
      setParameters({ at: timeAt(moved.position), ...firstPage });
      setMoved({ ...moved, isPending: false });
    }, limits.typingMs);
    return () => clearTimeout(timer);
  }, [moved]);
  const shownMs = moved?.isPending ? timeAt(moved.position) : chosenMs;
  const isPast = moved?.isPending ? moved.position < steps : Boolean(at);
  const pastText = shownMs ? formatMoment(shownMs, nowMs) : t('In the past');
  const text = isPast ? pastText : t('Now');
  const position = shownMs ? Math.min(steps - 1, Math.round((shownMs - startMs) / stepMs)) : 0;
  return (
    <div class={at ? 'time-slider controls past' : 'time-slider controls'}>
      <span class="inline moment">
        <Icon name="clock" />
        <strong>{text}</strong>
        <span class="id muted">{point?.zxid}</span>
      </span>
      <input
        type="range"
        aria-label={t('Time of the tree')}
        aria-valuetext={text}
        max={steps}
        value={isPast ? position : steps}
        disabled={!since}
        onInput={({ currentTarget }) =>
          setMoved({ position: currentTarget.valueAsNumber, endMs, isPending: true })
        }
      />
      <StepBack key={`${path} ${at}`} path={path} isPast={Boolean(at)} zxid={point?.zxid} />
      <Button icon="skip" disabled={!at} onClick={() => show(undefined)}>
        {t('Back to now')}
      </Button>
    </div>
  );
}

const steps = limits.sliderSteps;
const firstPage = { page: undefined, open: undefined };

function show(at: string | undefined): void {
  navigate(linkWith({ at, ...firstPage }));
}

/** Goes to the state before the last change in the subtree at `path`. */
function StepBack(props: { path: string; isPast: boolean; zxid: string | undefined }) {
  const { path, isPast, zxid } = props;
  const url = isPast && !zxid ? undefined : withQuery('/changes', { path, to: zxid, limit: 1 });
  const query = useQuery<ChangesPage>(isPast ? url : undefined);
  const isFirst = query.url === url && query.data?.changes.length === 0;
  const action = useAction();
  // The last change is asked for at the press, because the present moves on.
  const step = async () => {
    const [change] = url ? (await getJson<ChangesPage>(url)).changes : [];
    if (change) show(zxidBefore(change.zxid));
    else throw new Error(t('This member has no earlier change of `{path}`.', { path }));
  };
  return (
    <>
      <Button icon="previous" disabled={!url || isFirst} onClick={() => action.run(step)}>
        {t('One change back')}
      </Button>
      <Failure error={action.error} />
    </>
  );
}

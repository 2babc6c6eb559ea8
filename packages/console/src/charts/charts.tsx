import type { History } from '@meerkat/api';
import { limits } from '../base/limits.ts';
import { route, setParameters } from '../base/navigation.ts';
import { withQuery } from '../base/route.ts';
import { useQuery } from '../data/use-query.ts';
import { formatMoment } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Choice, Switch } from '../widgets/buttons.tsx';
import { Dialog } from '../widgets/dialog.tsx';
import { Icon } from '../widgets/icon.tsx';
import { Section } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Notice } from '../widgets/status.tsx';
import { Chart, ChartTable } from './chart.tsx';
import type { ChartDefinition } from './definitions.ts';

interface ChartsProps {
  charts: readonly ChartDefinition[];
  /** The name of the member that serves the console. Without it, all members are shown. */
  name?: string | undefined;
}

/** Charts of the ensemble or of this member, over 15 minutes or 24 hours, or as tables. */
export function Charts({ charts, name }: ChartsProps) {
  const { range, table, chart: opened } = route.value.parameters;
  const isDay = range === 'day';
  const series = charts.flatMap((chart) => Object.keys(chart.series)).join();
  const query = useQuery<History>(
    withQuery('/history', { series, ensemble: name === undefined, seconds: isDay ? 86_400 : 900 }),
    isDay ? limits.slowRefreshMs : limits.listRefreshMs,
  );
  const large = charts.find(({ title }) => title === opened);
  const View = table ? ChartTable : Chart;
  const actions = (
    <>
      <Switch
        label={t('As table')}
        isOn={Boolean(table)}
        onChange={(isOn) => setParameters({ table: isOn })}
      />
      <Choice
        label={t('Time range')}
        value={isDay ? 'day' : ''}
        options={[
          ['', t('15 min')],
          ['day', t('24 h')],
        ]}
        onChange={(next) => setParameters({ range: next })}
      />
    </>
  );
  return (
    <Section
      title={t('Activity')}
      note={name ?? ensembleNote(query.data?.missingMembers ?? [])}
      actions={actions}
    >
      {query.data && <LateMembers history={query.data} />}
      <Loaded query={query}>
        {(history) => (
          <div class="card charts">
            {charts.map((chart) => (
              <div key={chart.title} class="chart">
                <h3>
                  <button
                    type="button"
                    class="inline"
                    title={t('Enlarge')}
                    onClick={() => setParameters({ chart: chart.title })}
                  >
                    {t(chart.title)}
                    <Icon name="search" />
                  </button>
                </h3>
                <View chart={chart} history={history} />
              </div>
            ))}
          </div>
        )}
      </Loaded>
      {large && query.data && (
        <Dialog
          key={opened}
          title={t(large.title)}
          onClose={() => setParameters({ chart: undefined })}
        >
          <Chart chart={large} history={query.data} isLarge />
          <LateMembers history={query.data} />
        </Dialog>
      )}
    </Section>
  );
}

/** Without this mark, the lost past of a member would look like a lower load. */
function LateMembers({ history: { lateMembers = [], timesMs } }: { history: History }) {
  return lateMembers.map(({ id, sinceMs }) => (
    <Notice key={id} tone="info">
      {t('Before {time}, the charts lack member {id}. A restart loses the past of a member.', {
        id,
        time: formatMoment(sinceMs, timesMs.at(-1) ?? sinceMs),
      })}
    </Notice>
  ));
}

function ensembleNote(missing: readonly string[]): string {
  return missing.length === 0
    ? t('All members together; times of the slowest')
    : t('All members except {names}; times of the slowest', { names: missing.join(', ') });
}

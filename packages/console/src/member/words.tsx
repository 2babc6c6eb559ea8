import { useState } from 'preact/hooks';
import { route, setParameters } from '../base/navigation.ts';
import { Code } from '../content/code.tsx';
import { send } from '../data/request.ts';
import { useQuery } from '../data/use-query.ts';
import { formatClock } from '../language/format.ts';
import { t } from '../language/translate.ts';
import { Choice } from '../widgets/buttons.tsx';
import { ConfirmedButton } from '../widgets/dialog.tsx';
import { Section } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';

const words = ['srvr', 'stat', 'mntr', 'conf', 'envi', 'cons', 'wchs', 'dirs'];

/** The output of the four-letter words that only read. A word runs once for each press. */
export function Words() {
  const word = words.find((one) => one === route.value.parameters.word) ?? 'srvr';
  const [runs, setRuns] = useState(0);
  const query = useQuery<{ text: string }>(`/words/${word}`, undefined, runs);
  const run = (next: string) => (next === word ? setRuns(runs + 1) : setParameters({ word: next }));
  const actions = (
    <>
      <Choice
        label={t('Four-letter words')}
        value={word}
        options={words.map((one) => [one, one])}
        onChange={run}
      />
      <ConfirmedButton
        text={t('Reset statistics')}
        onConfirm={() => send('POST', '/statistics/reset')}
      >
        {t('The latencies and packet counts of this member start again at zero.')}
      </ConfirmedButton>
    </>
  );
  return (
    <Section
      title={t('Four-letter words')}
      note={query.data && formatClock(query.receivedMs)}
      actions={actions}
    >
      <Loaded query={query}>{({ text }) => <Code label={word} text={text} as="columns" />}</Loaded>
    </Section>
  );
}

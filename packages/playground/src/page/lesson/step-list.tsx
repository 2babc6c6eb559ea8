import { Button, Icon, useStore } from '@meerkat/console/shared';
import type { LessonStep } from '../../lessons/lesson.ts';
import { t } from '../base/language.ts';
import { selectedClient } from '../base/view.ts';
import { Prose } from './prose.tsx';

/** The finished steps with their results, and the current one. Later ones would reveal answers. */
export function StepList({
  steps,
  doneCount,
}: {
  steps: readonly LessonStep[];
  doneCount: number;
}) {
  return (
    <ol class="lesson-steps">
      {steps.slice(0, doneCount + 1).map((step, index) => (
        <Step key={step} step={step} number={index + 1} doneCount={doneCount} />
      ))}
    </ol>
  );
}

function Step(props: { step: LessonStep; number: number; doneCount: number }) {
  const { step, number, doneCount } = props;
  const isDone = number <= doneCount;
  const inputs = step.actions.filter((action) => action.type === 'input');
  return (
    <li class={isDone ? 'ok' : 'info'} aria-current={isDone ? undefined : 'step'}>
      <span class="lesson-number">
        {isDone ? <Icon name="check" /> : number}
        {isDone && <span class="spoken">{t('Done', '已完成')}</span>}
      </span>
      <Prose text={step.task} />
      {inputs.map(({ node, line }) => (
        <p key={line} class="lesson-command">
          <small>{node}</small> <code>{line}</code>
        </p>
      ))}
      {!isDone && inputs[0] && <ShellSwitch name={inputs[0].node} />}
      {isDone && (
        <div class={number === doneCount ? 'lesson-result' : undefined}>
          <Prose text={step.result} />
        </div>
      )}
    </li>
  );
}

/** The shell does not switch by itself, because it shows the output of the previous step. */
function ShellSwitch({ name }: { name: string }) {
  if (useStore(selectedClient) === name) return null;
  return (
    <Button icon="clients" onClick={() => selectedClient.set(name)}>
      {t(`Open the shell of ${name}`, `打开 ${name} 的命令行`)}
    </Button>
  );
}

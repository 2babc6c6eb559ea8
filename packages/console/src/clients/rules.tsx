import type { Rule, RuleBody, RuleList } from '@meerkat/api';
import { laxMemberText, ruleText } from '@meerkat/api/text';
import { useContext, useState } from 'preact/hooks';
import { limits } from '../base/limits.ts';
import { useWriteButton, Visit } from '../data/access.ts';
import { getJson, RequestError, send } from '../data/request.ts';
import { useQuery } from '../data/use-query.ts';
import { language, t } from '../language/translate.ts';
import { Button, Choice } from '../widgets/buttons.tsx';
import { ConfirmedButton, WriteDialog } from '../widgets/dialog.tsx';
import { Field } from '../widgets/fields.tsx';
import { Empty } from '../widgets/layout.tsx';
import { Loaded } from '../widgets/loaded.tsx';
import { Notice } from '../widgets/status.tsx';
import { type Column, Table } from '../widgets/table.tsx';
import { ruleFields, ruleOf } from './rule-form.ts';

/** The rules for users and addresses, and the members that do not enforce them. */
export function Rules() {
  const isSuperuser = useContext(Visit).visitor?.superuser === true;
  return (
    <Loaded query={useQuery<RuleList>('/rules', limits.listRefreshMs)}>
      {({ rules, problem, notEnforcedBy, nowMs }) => (
        <div class="stack">
          {problem !== null && <Notice tone="critical">{problem}</Notice>}
          {rules.length > 0 &&
            notEnforcedBy.map((member) => (
              <Notice key={member.id} tone="warning">
                {laxMemberText(member, language.value)}
              </Notice>
            ))}
          <div class="card">
            {rules.length === 0 ? (
              <Empty icon="clients" title={t('No rules.')}>
                {t('A rule blocks, limits or confines a user or an address on all members.')}
              </Empty>
            ) : (
              <Table
                label={t('Rules')}
                columns={columnsOf(nowMs, isSuperuser)}
                rows={rules}
                keyOf={({ kind, client }) => `${kind} ${client}`}
              />
            )}
          </div>
        </div>
      )}
    </Loaded>
  );
}

function columnsOf(nowMs: number, isSuperuser: boolean): Column<Rule>[] {
  const removal = (rule: Rule) => (
    <ConfirmedButton
      text={t('Remove rule')}
      onConfirm={() => sendRule('/rules/remove', { kind: rule.kind, client: rule.client }, rule)}
    >
      {t('The rule no longer applies to {client}.', rule)}
    </ConfirmedButton>
  );
  return [
    { title: t('Client'), kind: 'wide', cell: ({ client }) => client },
    { title: t('Rule'), cell: ({ kind }) => t(kindTexts[kind]) },
    { title: t('Effect'), cell: (rule) => ruleText(rule, nowMs, language.value) },
    ...(isSuperuser ? [{ title: t('Remove'), cell: removal }] : []),
  ];
}

/** Changes the rule of a client, unless that is no longer `expected`, the one that was shown. */
async function sendRule(url: string, body: RuleBody, expected: Rule | null): Promise<void> {
  await send('POST', url, { ...body, expected }).catch((error: unknown) => {
    if (RequestError.of(error).body.code !== 'BADVERSION') throw error;
    throw new Error(t('The rule of {client} has changed meanwhile, so nothing is written.', body));
  });
}

/** The button with which a superuser adds a rule. */
export function AddRule() {
  const asWriter = useWriteButton();
  const [isOpen, setOpen] = useState(false);
  const state = useContext(Visit).visitor?.superuser
    ? asWriter
    : { disabled: true, label: t('To change the rules, sign in as a superuser.') };
  return (
    <>
      <Button {...state} onClick={() => setOpen(true)}>
        {t('Add rule')}
      </Button>
      {isOpen && <RuleDialog onClose={() => setOpen(false)} />}
    </>
  );
}

function RuleDialog({ onClose }: { onClose: () => void }) {
  const [kind, setKind] = useState<Rule['kind']>('block');
  const [client, setClient] = useState('');
  const [texts, setTexts] = useState<Readonly<Record<string, string>>>({});
  const [checked, setChecked] = useState<Warnings & { form: string }>();
  // Warnings are confirmed only for the input that has caused them.
  const form = JSON.stringify([kind, client, texts]);
  const shown = checked?.form === form ? checked : undefined;
  const submit = async () => {
    const body = ruleOf(kind, client, texts);
    const warnings = shown ?? (await warningsOf(body));
    if (!shown && warnings.texts.length > 0) return setChecked({ form, ...warnings });
    await sendRule('/rules', body, warnings.present).finally(() => setChecked(undefined));
    onClose();
  };
  const options = (['block', 'limit', 'confine'] as const).map(
    (each) => [each, t(kindTexts[each])] as const,
  );
  return (
    <WriteDialog
      title={t('Add rule')}
      submitText={shown?.confirmText ?? t('Add rule')}
      isDangerous={shown !== undefined}
      canSubmit={client.trim() !== ''}
      onSubmit={submit}
      onClose={onClose}
    >
      <Choice label={t('Rule')} value={kind} options={options} onChange={setKind} />
      <Field
        label={t('Client, as in 10.0.3.7 or x509:CN=orders')}
        value={client}
        onInput={setClient}
      />
      {ruleFields[kind].map(({ name, label }) => (
        <Field
          key={name}
          label={t(label)}
          value={texts[name] ?? ''}
          onInput={(text) => setTexts({ ...texts, [name]: text })}
        />
      ))}
      {shown?.texts.map((text) => (
        <Notice key={text} tone="warning" isAlert>
          {text}
        </Notice>
      ))}
    </WriteDialog>
  );
}

/** The reasons to think again before a rule is added, and the label of the button that adds it. */
interface Warnings {
  readonly texts: readonly string[];
  readonly confirmText: string;
  /** The rule that the new one replaces. */
  readonly present: Rule | null;
}

async function warningsOf(body: RuleBody): Promise<Warnings> {
  const { kind, client } = body;
  const { connections } = await send<RuleList>('POST', '/rules', { ...body, dryRun: true });
  const { rules, nowMs } = await getJson<RuleList>('/rules');
  const present = rules.find((rule) => rule.kind === kind && rule.client === client) ?? null;
  // A limit loses nothing: it keeps the other rate.
  const replaced = (present && kind !== 'limit' ? [present] : [])
    .map((rule) => ruleText(rule, nowMs, language.value))
    .map((effect) =>
      t('This replaces the present rule of {client}: {effect}.', { client, effect }),
    );
  const isBlock = kind === 'block';
  const texts =
    isBlock || connections === 0 ? [sessionsWarning(client, connections), ...replaced] : replaced;
  if (isBlock) return { texts, present, confirmText: t('Block and end its sessions') };
  const confirmText = replaced.length > 0 ? t('Replace the rule') : t('Add it anyway');
  return { texts, present, confirmText };
}

function sessionsWarning(client: string, count: number | undefined): string {
  if (count === 0) return t('{client} has no connected session. Check the name.', { client });
  if (count === undefined) {
    return t(
      'This ends all sessions of {client}, with their locks and ephemerals. They could not be counted.',
      { client },
    );
  }
  return t(
    '{client} has {count} connected {count|session|sessions}. A block ends {count|it|them}, with all locks and ephemerals.',
    { client, count },
  );
}

const kindTexts = { block: 'Block', limit: 'Limit', confine: 'Confine' } as const;

import { BadVersionError, type NodeData } from '@meerkat/client';
import { CliError, checkPath, noOptions } from '@meerkat/shell';
import { isJson, textOf } from '../base/data-text.ts';
import { diffLines } from '../base/diff-lines.ts';
import { Draft } from '../base/draft.ts';
import type { Dialogue, FriendlyCommand, FriendlyContext } from '../base/friendly-command.ts';
import { plainError } from '../base/plain-error.ts';

/** Replaces only a version that the user has seen, and keeps the user's text until it is saved. */
export const editCommand: FriendlyCommand = {
  name: 'edit',
  summary: 'change the data of a znode in $EDITOR',
  syntax: 'path',
  options: noOptions,
  argsMin: 1,
  operands: ['path'],
  async run({ args: [, path = ''] }, context) {
    const { client, terminal, err } = context;
    if (terminal === undefined) throw new CliError('Cannot edit without a terminal. Use set.');
    checkPath(path);
    const original = await client.getData(path);
    const text = textOf(original.data);
    if (text === undefined) throw new CliError(`${path} has binary data. Use get -b and set -b.`);
    const draft = new Draft(text);
    try {
      err(await editUntilSaved(path, original, draft, { ...context, terminal }));
    } catch (error) {
      throw new CliError(`${plainError(error)}\nYour text is in ${draft.file}`);
    }
    draft.delete();
  },
};

type EditContext = FriendlyContext & { readonly terminal: Dialogue };

/** Returns the message for the user. */
async function editUntilSaved(
  path: string,
  original: NodeData,
  draft: Draft,
  context: EditContext,
): Promise<string> {
  const { client, terminal } = context;
  let seen = original;
  let yours = await editText(draft, original, context);
  while (!yours.equals(seen.data ?? new Uint8Array())) {
    await client.sync(path);
    const current = await client.getData(path);
    // The version alone would not tell that the znode was deleted and created again.
    if (current.stat.mzxid !== seen.stat.mzxid) {
      showConflict(path, { seen, current, yours }, context);
      seen = current;
      if (await wantsToEdit(terminal)) yours = await editText(draft, original, context);
      continue;
    }
    try {
      const { version } = await client.setData(path, yours, { version: seen.stat.version });
      return `Saved ${path} as version ${version}.`;
    } catch (error) {
      if (!(error instanceof BadVersionError)) throw error;
    }
  }
  return `${path} is unchanged.`;
}

async function editText(
  draft: Draft,
  original: NodeData,
  { terminal, err }: EditContext,
): Promise<Buffer> {
  const wasJson = isJson(textOf(original.data) ?? '');
  for (;;) {
    const yours = await terminal.lend(() => draft.edit());
    if (!wasJson || isJson(yours.toString())) return yours;
    err('The data was JSON, but your text is not.');
    if (!(await wantsToEdit(terminal))) return yours;
  }
}

function showConflict(
  path: string,
  { seen, current, yours }: { seen: NodeData; current: NodeData; yours: Buffer },
  { err, show, display: { style } }: EditContext,
): void {
  err(
    current.stat.czxid === seen.stat.czxid
      ? `${path} has changed meanwhile (version ${current.stat.version}; you edited version ${seen.stat.version}).`
      : `${path} was deleted and created again meanwhile.`,
  );
  show([style('bold', 'Their change:'), ...diffLines(seen.data, current.data, style)]);
  show([style('bold', 'Your change:'), ...diffLines(seen.data, yours, style)]);
  err('Your text will replace theirs. To keep their change, add it to your text.');
}

/** @throws CliError when the user wants neither to edit nor to save */
async function wantsToEdit(terminal: Dialogue): Promise<boolean> {
  const answer = await terminal.ask('Edit again (e), save anyway (s), or cancel (Enter)? ');
  if (answer !== 'e' && answer !== 's') throw new CliError('Not saved.');
  return answer === 'e';
}

/** Finds the uses of `meerkat` in a page of the manual. */

import { examplesIn } from '../../../support/help-examples.ts';

export interface CommandUse {
  /**
   * `line`: a whole command line of a script or an example. `mention`: one in a sentence, which may
   * lack arguments and values. `reference`: the name of a command, with at most one option.
   */
  readonly kind: 'line' | 'mention' | 'reference';
  /** The words after `meerkat`, without their quotes. */
  readonly words: readonly string[];
}

/** Returns the command lines in the scripts and the code spans of a page. */
export function usesInPage(page: string): CommandUse[] {
  const blocks = /^ *```(\w*).*\n([\s\S]*?)^ *```/gm;
  const scripts = [...page.matchAll(blocks)].flatMap(([, language, text = '']) =>
    language === 'sh' || language === 'yaml' ? text : [],
  );
  const spans = [...page.replace(blocks, '').matchAll(/`([^`]+)`/g)].map(([, span = '']) =>
    span.replace(/\s+/g, ' '),
  );
  return [...usesOf('line', scripts), ...usesOf('mention', spans)];
}

/** Returns each command, option and example in a record of the help. */
export function usesInReference(page: string): CommandUse[] {
  const [, ...sections] = page.split(/^#+ meerkat /m);
  return sections.flatMap((section) => {
    const name = section.slice(0, section.indexOf('\n')).split(' ');
    return [
      ...[name, ...flagsIn(section).map((flag) => [...name, flag])].map(
        (words): CommandUse => ({ kind: 'reference', words }),
      ),
      ...usesOf('line', examplesIn(section)),
    ];
  });
}

function flagsIn(help: string): string[] {
  return (help.match(/(?<=^ {2})-[\w-]+(, -[\w-]+)*/gm) ?? []).flatMap((each) => each.split(', '));
}

/** A command begins a line or a quoted script, or follows an operator or a program that runs it. */
const start = /(?<=^ *(?:\w+=\S+ )*|["(|&;] *|(?:npx|sudo|exec \S+|--|command:) )meerkat(?= |$)/gm;

/** The words up to a comment, an operator, or the end of the line or of the enclosing quotes. */
const rest = /^(?: +(?!#|\d?>|< )(?:'[^'\n]*'|"[^"\n]*"|\$\([^)]*\)|[^\s'"|&;)])+)*/;

function usesOf(kind: CommandUse['kind'], scripts: readonly string[]): CommandUse[] {
  return scripts.flatMap((script) => {
    const text = script.replaceAll('\\\n', ' ');
    return [...text.matchAll(start)].map(({ index }) => {
      const line = rest.exec(text.slice(index + 'meerkat'.length))?.[0] ?? '';
      const words = line.match(/(?:'[^']*'|"[^"]*"|\$\([^)]*\)|\S)+/g) ?? [];
      return { kind, words: words.map((word) => word.replace(/(['"])(.*?)\1/g, '$2')) };
    });
  });
}

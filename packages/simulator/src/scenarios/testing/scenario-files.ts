import { readdirSync } from 'node:fs';
import { ScenarioRun } from './scenario-run.ts';

/** The folder of the text files. */
export const scenarioFolder = new URL('../', import.meta.url);

export function scenarioNames(): string[] {
  return readdirSync(scenarioFolder)
    .filter((name) => name.endsWith('.txt'))
    .sort();
}

/**
 * Runs the commands of a scenario, which begin with `>`, and returns its text with their present
 * output. Indented lines are earlier output. All other lines stay.
 */
export function replay(text: string): string {
  let run: ScenarioRun | null = null;
  const lines: string[] = [];
  for (const line of text.split('\n').filter((each) => !each.startsWith(' '))) {
    lines.push(line);
    if (!line.startsWith('> ')) continue;
    const [name = '', ...args] = line.slice(2).split(' ');
    if (run !== null) lines.push(...run.run(name, args));
    else if (name === 'ensemble') run = new ScenarioRun(args);
    else throw new Error(`Cannot run the scenario: it begins with ${name}, expected ensemble`);
  }
  return lines.join('\n');
}

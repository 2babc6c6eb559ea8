import { observePhases } from '@meerkat/archive';
import { lateProgress } from '../../base/terminal/progress.ts';
import { ToolTerminal } from '../../past/files/tool-terminal.ts';
import { SnapshotTree } from './snapshot-tree.ts';

/** The options of `meerkat snapshot summary`. */
export interface SummaryOptions {
  readonly path: string;
  /** Levels below `path` that are printed; 0 means all. The sizes always include all levels. */
  readonly depth: number;
  readonly json?: true;
}

/** Prints the number of descendants and the size of the data for each znode with children. */
export async function summariseSnapshot(place: string, options: SummaryOptions): Promise<void> {
  observePhases(lateProgress());
  const tree = new SnapshotTree(options.path, 'sizes');
  await tree.load(place);
  await ToolTerminal.run(async (terminal) => {
    for (const { path, depth, descendants, totalBytes: bytes } of tree.walk()) {
      if (descendants === 0 || (options.depth > 0 && depth > options.depth)) continue;
      const indent = '--'.repeat(depth);
      await terminal.line(
        options.json
          ? JSON.stringify({ path, descendants, bytes })
          : `${indent} ${path}\n${indent}   children: ${descendants}\n${indent}   data: ${bytes}`,
      );
    }
    if (!options.json) await terminal.line('');
  });
}

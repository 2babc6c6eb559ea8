import { readFileSync } from 'node:fs';
import type { Oracle } from '@meerkat/engine';

/** Reads the file of `oraclePath` for each question (`QuorumOracleMaj.askOracle`). */
export class OracleFile implements Oracle {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** Whether the first character of the file is `1`; false when it cannot be read. */
  isChosen(): boolean {
    try {
      return readFileSync(this.#path, 'latin1').startsWith('1');
    } catch {
      return false;
    }
  }

  /** @deprecated Use `isChosen`. */
  isGranted(): boolean {
    return this.isChosen();
  }
}

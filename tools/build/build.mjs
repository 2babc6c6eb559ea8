// `npm run build`.
import { buildAll } from '../shared/set-up.mjs';

try {
  buildAll();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}

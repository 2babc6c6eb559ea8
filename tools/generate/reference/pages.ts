import { renderAlertsPage } from './alerts-page.ts';
import { renderCommandsPage } from './commands-page.ts';
import { renderMetricsPage } from './metrics-page.ts';
import { renderRoutesPage } from './routes-page.ts';
import { renderWordsPage } from './words-page.ts';

/** Returns the text of each page, by its path from the top of the repository. */
export async function renderReferencePages(): Promise<Map<string, string>> {
  return new Map([
    ['docs/reference/all-commands.md', renderCommandsPage()],
    ['docs/reference/metrics.md', renderMetricsPage()],
    ['docs/reference/alerts.md', renderAlertsPage()],
    ['docs/reference/four-letter-words.md', renderWordsPage()],
    ['docs/reference/http-routes.md', await renderRoutesPage()],
  ]);
}

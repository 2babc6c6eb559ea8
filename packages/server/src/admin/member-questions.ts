import { ChangeAuthors } from './changes/change-authors.ts';
import type { MemberQuestions } from './inquiries/questions.ts';
import type { Services } from './services.ts';
import { ownSessions } from './sessions/open-sessions.ts';

/**
 * Returns the function that answers the questions of other members. It resolves with null for a
 * question that this release does not know.
 */
export function memberQuestions(services: Services): (question: string) => Promise<string | null> {
  const { admin, samples, sessions, others } = services;
  const authors = new ChangeAuthors(admin.settings.dataLogDir, sessions, others);
  const answers: MemberQuestions = {
    sessions: async () =>
      [...(await ownSessions(admin.main)).values()].filter(({ address }) => address !== null),
    costs: () => admin.main.ask('costRates'),
    ends: async () => [...(await sessions.ended()).values()],
    clients: async (ids) => [...(await sessions.findFormer(ids))],
    uptimeMs: () => admin.main.ask('uptimeMs'),
    authors: (transactions) => authors.ownEvidence(transactions),
    history: async (seconds) => ({ ...samples.history(null, seconds), nowMs: Date.now() }),
  };
  return async (question) => {
    const [name, argument] = JSON.parse(question) as [keyof MemberQuestions, never];
    return Object.hasOwn(answers, name) ? JSON.stringify(await answers[name](argument)) : null;
  };
}

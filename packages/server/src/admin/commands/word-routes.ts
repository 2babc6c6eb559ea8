import { text } from 'node:stream/consumers';
import { Type } from 'typebox';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { requireWriter } from '../identity/require-writer.ts';
import { wordNames } from './command.ts';

/** Adds the four-letter words to the API. */
export function wordRoutes(api: Api, admin: Admin): void {
  const word = {
    summary: 'The answer to a four-letter word',
    params: Type.Object({ word: Type.Enum(wordNames) }),
    response: { 200: Type.Object({ text: Type.String() }) },
  };
  api.get('/words/:word', { schema: word }, async ({ params }) => ({
    text: await text(admin.main.parts('word', params.word)),
  }));

  const reset = {
    summary: 'Resets the statistics of this server and of its connections',
    body: Type.Object({}),
    response: { 204: Type.Null() },
  };
  api.post('/statistics/reset', { schema: reset }, async (request, reply) => {
    await requireWriter(admin, request);
    await admin.main.ask('resetStatistics', request.visitor);
    return reply.code(204).send(null);
  });
}

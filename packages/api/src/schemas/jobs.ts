import { type Static, Type } from 'typebox';

const JobId = Type.String({
  pattern: '^[\\w-]{16,64}$',
  description: 'A random text that the caller has chosen',
});

/** The header with which a long request can be followed and cancelled. */
export const JobHeaders = Type.Object({ 'meerkat-job': Type.Optional(JobId) });

/** The path parameter of `/jobs/{id}`. */
export const JobParams = Type.Object({ id: JobId });

/** The answer to `GET /jobs/{id}`. */
export const JobProgress = Type.Object({
  name: Type.String({ description: 'The present step, as in "Reading the log"' }),
  unit: Type.Optional(Type.String({ description: 'What it counts: byte, znode or change' })),
  total: Type.Optional(Type.Number({ description: 'May be an estimate' })),
  done: Type.Number(),
});
export type JobProgress = Static<typeof JobProgress>;

/** The options of `npm run simulate`, for `parseArgs`. */
export const simulateOptions = {
  seed: { type: 'string' },
  seeds: { type: 'string', default: '100' },
  from: { type: 'string', default: '1' },
  jobs: { type: 'string' },
  voters: { type: 'string' },
  spares: { type: 'string' },
  plain: { type: 'boolean', default: false },
  fault: { type: 'string' },
  backup: { type: 'boolean', default: false },
  liveness: { type: 'boolean', default: false },
  subtree: { type: 'boolean', default: false },
  recipes: { type: 'boolean', default: false },
  recipe: { type: 'string' },
  'until-failure': { type: 'boolean', default: false },
  hashes: { type: 'boolean', default: false },
  help: { type: 'boolean', default: false },
} as const;

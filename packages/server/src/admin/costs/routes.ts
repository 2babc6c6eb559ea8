import { CostList, CostsQuery } from '@meerkat/api';
import type { Api } from '../http/api.ts';
import type { EnsembleCosts } from './ensemble-costs.ts';

/** Registers `/costs`. */
export function costRoutes(api: Api, costs: EnsembleCosts): void {
  const schema = {
    summary: 'Ranks addresses, users and subtrees by what they cost the ensemble',
    querystring: CostsQuery,
    response: { 200: CostList },
  };
  api.get('/costs', { schema }, ({ visitor, query }) => costs.list(visitor, query));
}

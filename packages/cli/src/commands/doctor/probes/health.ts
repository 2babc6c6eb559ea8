import { Cluster } from '@meerkat/api';
import type { ServerConfig } from '@meerkat/server';
import { AdminError, type AdminTarget } from '../../../admin/admin-client.ts';
import { Members, serves } from '../../../admin/members.ts';
import { adminAddressOf } from '../../../machine/own-address.ts';
import { type Admins, askAdmin } from './expiries.ts';
import { probeLimits } from './limits.ts';
import type { Survey } from './survey.ts';

/**
 * Returns the health as a member assesses it, or the reason why none has told. As for `meerkat
 * status`, a member that serves comes first.
 */
export async function probeHealth(
  { own, ownId, members }: Survey,
  config: ServerConfig | null,
  { named, at }: Admins,
): Promise<Cluster | string> {
  const askMember = async (urls: string[], address: string | null, id: number | null) => {
    const answer = await ask(at(urls, address));
    const isOther = typeof answer !== 'string' && id !== null && answer.selfId !== String(id);
    return isOther ? `another server answers at ${urls[0]}` : answer;
  };
  // With an expired certificate, a server runs but cannot tell its admin port.
  const isMute = own.version === null && own.failure !== 'ECONNREFUSED';
  const ownUrls = own.adminUrl === null ? (isMute ? configuredUrls(config) : []) : [own.adminUrl];
  const answers = ownUrls.length > 0 ? [await askMember(ownUrls, own.address, ownId)] : [];
  if (!answers.some(isOfServing)) {
    const others = members.flatMap(({ adminUrl, address, id }) =>
      adminUrl === null || adminUrl === own.adminUrl ? [] : askMember([adminUrl], address, id),
    );
    answers.push(...(await Promise.all(named ? [...others, askServing(named)] : others)));
  }
  const best = answers.find(isOfServing) ?? answers.find((answer) => typeof answer !== 'string');
  return best ?? answers[0] ?? 'no admin server of Meerkat is known';
}

function configuredUrls(config: ServerConfig | null): string[] {
  if (config === null || config.admin.enabled === false) return [];
  return [`${config.admin.forceHttps ? 'https' : 'http'}://${adminAddressOf(config.admin)}`];
}

function isOfServing(answer: Cluster | string): boolean {
  return typeof answer !== 'string' && serves(answer);
}

/** The first of several addresses may be that of a member that is cut off from the leader. */
async function askServing(target: AdminTarget): Promise<Cluster | string> {
  try {
    const limited = { ...target, timeoutMs: probeLimits.timeoutMs };
    return (await Members.ask(limited, { fresh: true })).cluster;
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    return error.message.replace(/\.$/, '');
  }
}

function ask(target: AdminTarget): Promise<Cluster | string> {
  return askAdmin(target, (client) => client.get('/cluster', Cluster, { fresh: true }));
}

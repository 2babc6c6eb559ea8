import { Cluster } from '@meerkat/api';
import type { TlsOptions } from '@meerkat/client';
import type { ServerConfig } from '@meerkat/server';
import type { AdminTarget } from '../../../admin/admin-client.ts';
import { serves } from '../../../admin/members.ts';
import { adminAddressOf } from '../../../machine/own-address.ts';
import { askAdmin, maySignIn, type NamedServers } from './expiries.ts';
import type { Survey } from './survey.ts';

/**
 * Returns the health as a member assesses it, or the reason why none has told. As for `meerkat
 * status`, a member that serves comes first.
 */
export async function probeHealth(
  { own, ownId, members }: Survey,
  config: ServerConfig | null,
  tls: TlsOptions | undefined,
  named: NamedServers | null,
): Promise<Cluster | string> {
  const askMember = async (urls: string[], id: number | null): Promise<Cluster | string> => {
    const maySend = urls.every((url) => maySignIn(url, Boolean(config?.replica.ensemble)));
    const answer = await ask({ urls, auth: maySend ? process.env.MEERKAT_AUTH : undefined, tls });
    const isOther = typeof answer !== 'string' && id !== null && answer.selfId !== String(id);
    return isOther ? `another server answers at ${urls[0]}` : answer;
  };
  // With an expired certificate, a server runs but cannot tell its admin port.
  const isMute = own.version === null && own.failure !== 'ECONNREFUSED';
  const ownUrls = own.adminUrl === null ? (isMute ? configuredUrls(config) : []) : [own.adminUrl];
  const answers = ownUrls.length > 0 ? [await askMember(ownUrls, ownId)] : [];
  if (!answers.some(isOfServing)) {
    const others = members.flatMap(({ adminUrl, id }) =>
      adminUrl === null || adminUrl === own.adminUrl ? [] : askMember([adminUrl], id),
    );
    answers.push(...(await Promise.all(named ? [...others, ask({ ...named, tls })] : others)));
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

function ask(target: AdminTarget): Promise<Cluster | string> {
  return askAdmin(target, (client) => client.get('/cluster', Cluster, { fresh: true }));
}

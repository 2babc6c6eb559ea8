/** Finds the servers of `npm start` and `meerkat ensemble` that this account runs. */
import { type LocalServer, localServers } from '@meerkat/protocol/node';

/** Returns the one with the admin server of a URL. `localhost` stands for 127.0.0.1. */
export function ownServerAt({ origin }: URL): LocalServer | undefined {
  const wanted = origin.replace('//localhost:', '//127.0.0.1:');
  return localServers().find(({ url }) => url === wanted);
}

/** Returns the admin server of the one with a client address. */
export function ownAdminUrl(server: string): string | undefined {
  const [match, port = '2181'] = /^(?:localhost|127\.0\.0\.1)(?::(\d+))?$/.exec(server) ?? [];
  return match && localServers().find(({ clientPort }) => clientPort === Number(port))?.url;
}

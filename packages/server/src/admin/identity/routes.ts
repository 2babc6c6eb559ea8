import { ServerLabel, SignInBody, SignInState } from '@meerkat/api';
import type { FastifyRequest } from 'fastify';
import { ApiError } from '../base/api-error.ts';
import type { Admin } from '../channel/admin.ts';
import type { Api } from '../http/api.ts';
import { visitorOf } from '../listener/visitors.ts';
import { cookieName, type Identities, tokenOf } from './identities.ts';

/**
 * Adds the identities to the visitors of all routes of `api`, and adds `/sign-in` and `/server`.
 * Each answer names its visitor in `Meerkat-Visitor`. A page sends that header back, so that it
 * neither reads nor writes as whoever has signed in since.
 */
export function signInRoutes(api: Api, { main, settings }: Admin, identities: Identities): void {
  const { signIns } = identities;
  api.addHook('onRequest', async (request, reply) => {
    request.visitor = await identities.identify(request);
    const tag = identities.tagOf(request);
    reply.header('Meerkat-Visitor', tag);
    if ((request.headers['meerkat-visitor'] ?? tag) !== tag) {
      const message = 'The request was made for another visitor.';
      throw new ApiError('OTHERVISITOR', message, 'Load the page again.', { status: 409 });
    }
  });
  api.get('/server', { schema: schemas.server }, async () => ({
    clusterName: settings.clusterName,
    clusterColor: settings.clusterColor,
    ...(await main.ask('serverLabel')),
    requestBytesMax: settings.frameBytesMax,
  }));
  api.get('/sign-in', { schema: schemas.rights }, ({ visitor }) => main.ask('rights', visitor));
  api.post('/sign-in', { schema: schemas.signIn }, async (request, reply) => {
    signIns.countAttempt(request.visitor.address);
    const { scheme, auth } = request.body;
    const credential = { scheme, auth: new TextEncoder().encode(auth) };
    const visitor = await identities.prove(request, credential);
    const rights = await main.ask('rights', visitor);
    signIns.remove(tokenOf(request));
    const token = signIns.add(visitorOf(request.raw), { credential, ids: visitor.ids });
    reply.header('Set-Cookie', cookie(request, token));
    return rights;
  });
  api.delete('/sign-in', { schema: schemas.signOut }, async (request, reply) => {
    signIns.remove(tokenOf(request));
    reply.header('Set-Cookie', `${cookie(request, '')}; Max-Age=0`);
    return main.ask('rights', await identities.prove(request, null));
  });
}

const response = { 200: SignInState };
const schemas = {
  server: { summary: 'The name of the cluster, and this member', response: { 200: ServerLabel } },
  rights: { summary: 'The identity and the rights of the visitor', response },
  signIn: { summary: 'Signs in, and sets a cookie', body: SignInBody, response },
  signOut: { summary: 'Signs out', response },
};

/** Without `Path`, the cookie applies to the API only, wherever a proxy has mounted it. */
function cookie(request: FastifyRequest, token: string): string {
  const secure = request.visitor.secure ? '; Secure' : '';
  return `${cookieName(request)}=${token}; HttpOnly; SameSite=Strict${secure}`;
}

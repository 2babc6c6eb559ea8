import { type Static, Type } from 'typebox';
import { nullable } from './common.ts';

/** The body of `POST /sign-in`: the arguments of `addauth`. */
export const SignInBody = Type.Object({
  scheme: Type.String({ minLength: 1, maxLength: 100 }),
  auth: Type.String({ minLength: 1, maxLength: 8192, description: 'For digest: user:password' }),
});
export type SignInBody = Static<typeof SignInBody>;

/** The answer to `GET`, `POST` and `DELETE /sign-in`: the visitor's identity and rights. */
export const SignInState = Type.Object({
  identity: nullable(Type.Object({ scheme: Type.String(), user: Type.String() })),
  address: Type.String(),
  superuser: Type.Boolean(),
  hasSuperuser: Type.Optional(Type.Boolean({ description: 'Whether one can sign in over HTTP' })),
  proved: Type.Boolean({ description: 'An ACL names the identity, or it is a superuser' }),
  writes: Type.Enum(['proved', 'open', 'off'], { description: 'The value of admin.writes' }),
  mayRead: Type.Boolean({ description: 'false if the server admits no client like this visitor' }),
  mayWrite: Type.Boolean({ description: 'Writes are accepted, and then checked against ACLs' }),
  schemes: Type.Array(Type.String(), { description: 'The schemes that work over HTTP' }),
  notice: nullable(Type.String(), 'The reason why the visitor cannot read or write, in English'),
  certificate: Type.Optional(Type.String({ description: 'The subject of its certificate' })),
  isCredentialUnproved: Type.Optional(
    Type.Boolean({
      description: 'True if nothing confirms the credential beside that certificate',
    }),
  ),
  subtrees: Type.Optional(
    Type.Array(Type.String(), { description: 'The subtrees to which a rule confines it' }),
  ),
  signInLink: Type.Optional(
    Type.String({ description: 'With admin.localSuperuser: the file that signs a browser in' }),
  ),
});
export type SignInState = Static<typeof SignInState>;

/** The answer to `GET /server`: tells this server and its cluster from others. */
export const ServerLabel = Type.Object({
  clusterName: nullable(Type.String()),
  clusterColor: nullable(Type.String()),
  memberId: nullable(Type.String(), 'null for a standalone server'),
  hosts: Type.Array(Type.String(), { description: 'The hosts of the members' }),
  requestBytesMax: Type.Integer({ description: 'The value of jute.maxbuffer' }),
});
export type ServerLabel = Static<typeof ServerLabel>;

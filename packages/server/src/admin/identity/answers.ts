import type { SignInState } from '@meerkat/api';
import { builtInSchemes, identify, publicId } from '@meerkat/engine';
import type { Id } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { isSuperuser } from '../access/visitor-access.ts';
import { ApiError } from '../base/api-error.ts';
import type { Sliced } from '../base/query-types.ts';
import { isLoopback, type Visitor } from '../base/visitor.ts';
import { signInLink } from './local-superuser.ts';

/** Signs visitors in by the rules of the client ports, and applies `admin.writes`. */
export class IdentityAnswers {
  readonly #context: AdminContext;

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** Returns the identities that a client with this certificate and credential would have. */
  identify(visitor: Visitor, credential: Credential | null): readonly Id[] {
    const { address, port, secure, ids } = visitor;
    // A visitor that cannot reach a client port must not get to try passwords.
    if (this.#context.access.connectionRefusalOf(visitor) !== null) return ids.slice(0, 1);
    const client = { address, port, secure, authIds: ids.slice(0, 1) };
    const result = identify(this.#context.replica.state, client, ids.slice(1), credential);
    if (!('reason' in result)) return result;
    const hint = 'Check the scheme and the credentials.';
    throw new ApiError('AUTHFAILED', `Cannot sign in: ${result.reason}.`, hint);
  }

  *rights(visitor: Visitor): Sliced<SignInState> {
    const context = this.#context;
    const proved = yield* isProved(context, visitor);
    const refusal = writeRefusal(context, visitor, proved);
    const { admin, replica } = context.config;
    // The path is no secret: as in ZooKeeper, /commands/configuration shows it to every visitor.
    const hasLink = admin.localSuperuser && isLoopback(visitor.address);
    const subtrees = context.access.subtreesOf(visitor);
    return {
      identity: identityOf(context, visitor),
      address: visitor.address,
      superuser: proved && isSuperuser(visitor),
      hasSuperuser: admin.localSuperuser || hasSuperuser(context),
      proved,
      writes: context.config.admin.options.writes,
      mayRead: context.access.refusalOf(visitor) === null,
      mayWrite: refusal === null,
      schemes: [...context.replica.state.schemes.keys()].filter(
        (scheme) => scheme === 'digest' || !builtInSchemes.includes(scheme),
      ),
      notice: refusal === null ? null : `${refusal.message} ${refusal.hint}`,
      ...(yield* certificateFacts(context, visitor)),
      ...(subtrees !== null && { subtrees }),
      ...(hasLink && { signInLink: signInLink(replica.dataDir) }),
    };
  }

  /** Throws unless the visitor may write. Records the result in the audit log. */
  *admitWriter(visitor: Visitor, action: string): Sliced<void> {
    const context = this.#context;
    const proved =
      context.config.admin.options.writes === 'proved' && (yield* isProved(context, visitor));
    const refusal = writeRefusal(context, visitor, proved);
    const { address, port, secure, ids: authIds } = visitor;
    context.log.audit?.record('admin', {
      operation: 'httpWrite',
      result: refusal === null ? 'invoked' : 'failure',
      client: { address, port, secure, authIds, session: null },
      isLimited: refusal !== null,
      details: { action },
    });
    if (refusal !== null) throw refusal;
  }
}

/** The arguments of an auth request. */
export interface Credential {
  readonly scheme: string;
  readonly auth: Uint8Array;
}

/** The scheme digest accepts every password. Only an ACL can tell that it was the right one. */
function* isProved(context: AdminContext, visitor: Visitor): Sliced<boolean> {
  if (context.access.refusalOf(visitor) !== null) return false;
  if (isSuperuser(visitor)) return true;
  return identityOf(context, visitor) !== null && (yield* isNamed(context, visitor.ids));
}

function* isNamed({ access, replica }: AdminContext, ids: readonly Id[]): Sliced<boolean> {
  for (const acl of replica.state.tree.acls.all()) {
    if (acl.some((entry) => entry.id.scheme !== 'ip' && access.names(entry, { ids }))) return true;
    yield;
  }
  return false;
}

function hasSuperuser({ replica }: AdminContext): boolean {
  return [...replica.state.schemes].some(
    ([name, { superusers = [] }]) => name !== 'sasl' && superusers.length > 0,
  );
}

/** A certificate proves a visitor by itself, so a password beside it needs a check of its own. */
function* certificateFacts(
  context: AdminContext,
  { ids }: Visitor,
): Sliced<Pick<SignInState, 'certificate' | 'isCredentialUnproved'>> {
  const certificate = ids.find(({ scheme }) => scheme === 'x509')?.id;
  if (certificate === undefined) return {};
  const { schemes } = context.replica.state;
  const credential = ids.filter(({ scheme }) => !['ip', 'super', 'x509'].includes(scheme));
  const isConfirmed =
    credential.length === 0 ||
    credential.some(({ scheme, id }) => schemes.get(scheme)?.superusers?.includes(id)) ||
    (yield* isNamed(context, credential));
  return { certificate, ...(!isConfirmed && { isCredentialUnproved: true }) };
}

function writeRefusal(context: AdminContext, visitor: Visitor, proved: boolean): ApiError | null {
  const { writes } = context.config.admin.options;
  const refusal = context.access.refusalOf(visitor);
  if (refusal !== null || writes === 'open') return refusal;
  if (writes === 'off') {
    const hint = 'Use a ZooKeeper client, or change admin.writes.';
    return new ApiError('FORBIDDEN', 'This server accepts no changes over HTTP.', hint);
  }
  if (proved) return null;
  const identity = identityOf(context, visitor);
  if (identity === null) {
    return new ApiError(
      'NOTSIGNEDIN',
      'Changes need an identity that an ACL names, or a superuser.',
      'Sign in, or send the header "Authorization: digest user:password".',
    );
  }
  const hint = identity.scheme === 'digest' ? 'Check the password.' : 'Add it to an ACL.';
  return new ApiError('NOAUTH', `No ACL names ${identity.user}.`, hint);
}

/** The newest identity: that of the credential, or else that of the certificate. */
function identityOf({ replica }: AdminContext, { ids }: Visitor): SignInState['identity'] {
  const id = ids.findLast(({ scheme }) => scheme !== 'ip' && scheme !== 'super');
  return id === undefined
    ? null
    : { scheme: id.scheme, user: publicId(replica.state.schemes, id).id };
}

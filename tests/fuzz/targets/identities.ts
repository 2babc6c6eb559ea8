/** SASL tokens, and the texts that say who a client is. */
import assert from 'node:assert/strict';
import {
  clientPortService,
  DigestMd5Client,
  DigestMd5Server,
  decodeQuorumAuthHeader,
  encodeQuorumAuth,
  mapPrincipal,
  parseNameRules,
  QuorumAuthStatus,
  quorumAuthHeaderBytes,
  SaslError,
  Secret,
} from '@meerkat/protocol';
import { addressMatches, isValidAddressExpression } from '#packages/engine/src/access/addresses.ts';
import { isDistinguishedName } from '#packages/engine/src/access/distinguished-name.ts';
import { JaasError, parseJaas } from '#packages/security/src/sasl/jaas/parse-jaas.ts';
import { joinParts, splitParts } from '../inputs.ts';
import type { Target } from '../target.ts';

/** The response of a client in DIGEST-MD5. No change to it may sign in another user. */
export function digestResponse(): Target {
  const { response } = digestExchange();
  return {
    seeds: [response],
    words: [...directives, 'super'],
    refusals: [SaslError],
    run(input) {
      const server = digestServer();
      server.step(empty);
      assert.equal(server.step(input).user, 'bob');
      assertSameProof(input, response);
      return true;
    },
  };
}

/** The two tokens of a server in DIGEST-MD5. */
export function digestChallenge(): Target {
  const { challenge, proof } = digestExchange();
  return {
    seeds: [joinParts([challenge, proof])],
    words: directives,
    refusals: [SaslError],
    run(input) {
      const client = digestClient();
      const isComplete = [empty, ...splitParts(input)].some(
        (token) => client.step(token).isComplete,
      );
      if (isComplete) assertSameProof(input, proof);
      return isComplete;
    },
  };
}

/** A packet of SASL between members. */
export function quorumAuth(): Target {
  return {
    seeds: Object.values(QuorumAuthStatus).map((status) =>
      encodeQuorumAuth(status, Buffer.from('token')),
    ),
    run(input) {
      const header = decodeQuorumAuthHeader(input);
      if (header === null) return false;
      assert.ok(header.tokenBytes >= 0);
      const start = encodeQuorumAuth(header.status, null).subarray(0, quorumAuthHeaderBytes - 4);
      assert.equal(input.indexOf(start), 0);
      return true;
    },
  };
}

/** A JAAS file. */
export function jaas(): Target {
  return {
    seeds: [
      'Server { a.Module required user_a=b user_c="d\\"\\t\\101"; };',
      `/* a */ A { b optional; c sufficient keyTab="\${home}\${/}k"; }; // b\nB { c requisite; };`,
    ].map((text) => Buffer.from(text)),
    refusals: [JaasError],
    run: (input) =>
      parseJaas(input.toString(), (name) => (name.length < 5 ? '/' : undefined)).size > 0,
  };
}

/** The parts are the rules of `security.auth_to_local` and a Kerberos principal. */
export function authToLocal(): Target {
  return {
    seeds: [
      joinParts(['DEFAULT', 'alice@LAB']),
      joinParts(['RULE:[2:$1@$0](.*@OTHER)s/@.*// DEFAULT', 'hbase/node7@OTHER']),
      joinParts(['RULE:[1:$1]s/(a)/$1b/g', 'alice@LAB']),
    ],
    run(input) {
      const [text, principal = ''] = splitParts(input);
      // Rules fail when the server starts, and never when a client signs in.
      let refusal: typeof SyntaxError | typeof SaslError = SyntaxError;
      try {
        const rules = parseNameRules(text.toString());
        refusal = SaslError;
        const mapping = { rules, defaultRealm: 'LAB', removeHost: true, removeRealm: true };
        const id = mapPrincipal(principal.toString(), mapping);
        // A whole principal has an @, so it cannot be taken for a short name.
        assert.match(id, id === principal.toString() ? /@/ : /^[^/@]+$/);
        return true;
      } catch (error) {
        if (error instanceof refusal) return false;
        throw error;
      }
    },
  };
}

/** The id in an ACL entry of the schemes `ip` and `x509`. */
export function aclId(): Target {
  const ids = ['10.0.0.0/8', 'fe80::1/64', 'CN=a\\,b+OU="c d", 2.5.4.5=#130137;O=\\c3\\a9'];
  return {
    seeds: ids.map((id) => Buffer.from(id)),
    run(input) {
      const id = input.toString();
      const isAddress = isValidAddressExpression(id);
      const matches = addressMatches('10.0.0.1', id) || addressMatches('fe80::1', id);
      assert.ok(isAddress || !matches, 'an invalid id matches no client');
      return isDistinguishedName(id) || isAddress;
    },
  };
}

const empty = Buffer.of();
const directives = [',authzid="super"', ',qop="auth-conf"', ',maxbuf=1', ',realm="a"'];
const users = new Map(['bob', 'super'].map((name) => [name, new Secret('password')]));

function digestServer(): DigestMd5Server {
  return new DigestMd5Server(clientPortService, users, 'nonce');
}

function digestClient(): DigestMd5Client {
  return new DigestMd5Client(
    clientPortService,
    { username: 'bob', password: 'password' },
    'cnonce',
  );
}

function digestExchange(): Record<'challenge' | 'response' | 'proof', Uint8Array> {
  const [server, client] = [digestServer(), digestClient()];
  const challenge = server.step(client.step(empty).token ?? empty).token ?? empty;
  const response = client.step(challenge).token ?? empty;
  return { challenge, response, proof: server.step(response).token ?? empty };
}

/** The fuzzer cannot compute a proof, so an accepted input has that of the seed. */
function assertSameProof(input: Buffer, seed: Uint8Array): void {
  const [proof] = /[\da-f]{32}/.exec(Buffer.from(seed).toString()) ?? assert.fail('no proof');
  assert.ok(input.toString().replaceAll('\\', '').includes(proof));
}

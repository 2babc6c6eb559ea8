import type { KerberosCredential, SaslMechanism } from '../base/ports.ts';

/** See `ClientPorts.kerberos`. Loads the code for Kerberos in the first step. */
export function kerberos(credential: KerberosCredential, host: string): SaslMechanism {
  const { service = 'zookeeper', serverPrincipal } = credential;
  const target = serverPrincipal === undefined ? { service, host } : { principal: serverPrincipal };
  let client: SaslMechanism | null = null;
  let isClosed = false;
  return {
    async step(token) {
      const { GssapiClient, KdcUnreachableError } = await import('@meerkat/security/sasl');
      if (isClosed) throw new Error('Cannot authenticate: the connection is closed');
      client ??= new GssapiClient(credential, target);
      try {
        return await client.step(token);
      } catch (cause) {
        if (!(cause instanceof KdcUnreachableError)) throw cause;
        // Unlike a SaslError, this does not end the session: the client connects again.
        throw new Error('Cannot get a Kerberos ticket: no KDC has answered', { cause });
      }
    },
    close() {
      isClosed = true;
      client?.close();
    },
  };
}

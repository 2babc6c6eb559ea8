// The bundled server has its own copy of the class, which errors of this package are no instances
// of.
export { SaslError } from '@meerkat/protocol';
export { Slots } from './base/slots.ts';
export type { KerberosLogin, KerberosTarget } from './gssapi/gss-context.ts';
export { KdcUnreachableError } from './gssapi/gss-library.ts';
export { GssapiClient } from './gssapi/gssapi-client.ts';
export { checkKerberosClient, checkKerberosServer, defaultRealm } from './gssapi/kerberos-setup.ts';
export { type ClientLogin, JaasFile, type ServerLogin } from './jaas/jaas-file.ts';
export { JaasError, type JaasModule, parseJaas } from './jaas/parse-jaas.ts';
export { createSaslClient, createSaslServer, type SaslMechanism } from './mechanisms.ts';

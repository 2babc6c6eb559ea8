export {
  type StoreSettings,
  TlsSettingError,
  type TlsSettings,
  type TlsVersion,
  UnreadableFileError,
} from './base/tls-settings.ts';
export { opensslNames } from './cipher-names.ts';
export { Revocation } from './revocation/revocation.ts';
export type { RoleContext } from './role-context.ts';
export { TlsContext, type TlsMaterial } from './tls-context.ts';
export type { OwnLifetime } from './trust/lifetimes.ts';
export type { Refusal } from './trust/path-rules.ts';
export type { PeerVerification } from './trust/trust.ts';
export type { Lifetime } from './x509/certificate-fields.ts';
export type { PeerCertificate } from './x509/peer-certificate.ts';

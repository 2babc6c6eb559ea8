export {
  type StoreSettings,
  TlsSettingError,
  type TlsSettings,
  type TlsVersion,
  UnreadableFileError,
} from './base/tls-settings.ts';
export { opensslNames } from './cipher-names.ts';
export { Revocation } from './revocation/revocation.ts';
export { TlsContext, type TlsMaterial } from './tls-context.ts';
export type { PeerVerification, Refusal } from './verify-peer.ts';
export type { PeerCertificate } from './x509/peer-certificate.ts';

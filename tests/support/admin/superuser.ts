import { digestOf } from '../../soak/security/access/wire-client.ts';

/** The key of zoo.cfg for a superuser. */
export const superuserKey = { 'DigestAuthenticationProvider.superDigest': digestOf('super:s3') };

/** The header of that superuser. */
export const asSuperuser = { authorization: 'digest super:s3' };

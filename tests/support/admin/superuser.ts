import { digestId } from '../clients.ts';

/** The key of zoo.cfg for a superuser. */
export const superuserKey = { 'DigestAuthenticationProvider.superDigest': digestId('super:s3') };

/** The header of that superuser. */
export const asSuperuser = { authorization: 'digest super:s3' };

/** Size of a JAAS file, bytes: about 100,000 users. */
export const jaasBytesMax: number = 4 * 1024 * 1024;

/** Size of a Kerberos token, bytes. Tickets of Active Directory, the largest, stay below it. */
export const kerberosTokenBytesMax: number = 64 * 1024;

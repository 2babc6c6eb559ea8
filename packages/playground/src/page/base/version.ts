/** The release that links name. A test compares it with the version of the package. */
export const version = '0.9.0';

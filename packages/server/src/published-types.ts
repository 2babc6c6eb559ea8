/**
 * The types for the author of an authentication provider, which a server loads: `meerkat`.
 *
 * @module
 */

export type { AuthClient, AuthProvider } from '@meerkat/engine';

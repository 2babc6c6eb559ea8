export { type KeyAndChain, readKeyStore, readTrustStore } from './read-store.ts';
export { StoreError } from './store-content.ts';

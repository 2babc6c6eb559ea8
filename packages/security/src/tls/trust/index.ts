export { connectToServer, type ServerTarget } from './connect-to-server.ts';
export { Trust } from './trust.ts';

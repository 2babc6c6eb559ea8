export * from '../backup/archiver-messages.ts';
export { spawnOwnExecutable } from '../backup/own-executable.ts';
export { removedClients } from '../base/blocked-certificates.ts';
export { keysOf, memberClient, ownerUri, unnamedKeys } from '../base/init-certificates.ts';
export { hostOf, isOneMachine } from '../base/member-names.ts';
export { askWord } from './ask-member.ts';
export { compareSettings } from './compare-settings.ts';
export { settingsPath } from './ensemble-znodes.ts';
export { parseMntr, parseSrvr } from './member-report.ts';

export * from '../backup/archiver-messages.ts';
export { askWord } from './ask-member.ts';
export { compareSettings } from './compare-settings.ts';
export { parseMntr, parseSrvr } from './member-report.ts';

export { compareSettings } from './compare-settings.ts';
export { parseMntr, parseSrvr } from './member-report.ts';

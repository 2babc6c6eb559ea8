// Words that the sources do not use, each with its replacement. One thing has one name in Meerkat,
// in identifiers, comments, messages and test names alike; CONTRIBUTING.md has the rules of style.

/**
 * `alias` is a name that a release has offered, and that therefore stays as a deprecated alias. It
 * may occur on a line that says "deprecated", and on the next one.
 * @typedef {{ pattern: RegExp, instead: string, alias?: string }} ForbiddenWord
 */

/** @type {readonly ForbiddenWord[]} */
export const forbiddenWords = [
  { pattern: /whoever/i, instead: 'name the client, learner or request' },
  { pattern: /\b(no|some)body\b/i, instead: 'name the client, learner or request: "no client"' },
  { pattern: /\bwhom\b/i, instead: 'name the client, learner or request' },
  { pattern: /(\bgoO|GoO)n/, instead: 'resume, continueFrom' },
  { pattern: /seeTo/i, instead: 'name the act, or schedule' },
  { pattern: /letGo|\blets? go\b/i, instead: 'close, drop, disconnect or release' },
  { pattern: /judg(e|ing)/i, instead: 'check, ownsSessions' },
  { pattern: /verdict/i, instead: 'result, revalidation' },
  { pattern: /doom/i, instead: 'closing, expired' },
  { pattern: /\bheirs?\b|\bheir[A-Z]|[a-z]Heir/, instead: 'successor' },
  { pattern: /stranger/i, instead: 'removed member, foreign voter' },
  { pattern: /honoured/i, instead: 'supported' },
  { pattern: /withoutEffect/i, instead: 'ignored' },
  { pattern: /giveBack|\bgives? back\b/i, instead: 'release', alias: 'giveBack' },
  { pattern: /since long\b/i, instead: 'long ago' },
  { pattern: /\b(is|are) told of\b/i, instead: 'receives, learns of' },
  { pattern: /\bst(and|ands|anding|ood) ?still/i, instead: 'pause, is paused' },
  { pattern: /\bin good order\b/i, instead: 'gracefully' },
  { pattern: /\bwhat bec[oa]mes? of\b/i, instead: 'the outcome of' },
  { pattern: /\beverybody\b/i, instead: 'every client, all members' },
  { pattern: /\bfor ever\b/i, instead: 'forever' },
  {
    pattern: /current value is/i,
    instead: '"Cannot <do>: <option> is <value>, expected <rule>", for invalid arguments only',
  },
];

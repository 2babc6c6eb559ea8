/** The rows of the table of lost disks in `docs/internals/design.md`, by their first words. */
export const rows = {
  replacedDiskJoins: 'Voters come back empty',
  foreignDiskStaysOut: 'A minority gets disks of another ensemble',
  noQuorum: 'No quorum runs',
  tooFewIntact: 'Fewer than half of the voters are running and intact',
  newVoterNeeded: 'The quorum needs a voter that is not known to have joined',
  twoHistories: 'The quorum needs a voter that cannot tell',
  listsDiffer: 'The `server.N` lines differ',
  acceptedLoss: 'An operator runs `accept-loss`',
  otherHistory: 'A majority comes back empty',
  twoEnsembles: 'After that, the others are a majority by their own lines',
  olderCopy: 'A voter gets an older copy of its own disk',
  otherProgram: 'A wrong or empty disk',
} as const;

export type Row = keyof typeof rows;

/** The rows that are not about an ensemble. */
export const otherRows: readonly string[] = ['The files of a standalone server'];

import { testRounds } from '../../support/differential/rounds.ts';

testRounds('soak');

import { testLeaks } from '../../support/machine/leaks.ts';

testLeaks(1, ['large values', 'ephemerals', 'watches']);

import { testLeaks } from '../../support/machine/leaks.ts';

testLeaks(1, ['sessions', 'large values', 'ephemerals', 'watches']);

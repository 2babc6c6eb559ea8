import { testLeaks } from '../../support/machine/leaks.ts';

testLeaks(2, ['growing values', 'unread replies', 'ACLs', 'small znodes']);

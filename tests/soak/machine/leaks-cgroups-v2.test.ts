import { testLeaks } from '../../support/machine/leaks.ts';

testLeaks(2, ['unread replies', 'small znodes', 'ACLs']);

import * as packages from './imported.mjs';
import scenario from './scenario.cjs';

test('the packages work', () => scenario(packages), 80_000);

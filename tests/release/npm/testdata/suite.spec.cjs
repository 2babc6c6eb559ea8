const packages = require('./required.cjs');
const scenario = require('./scenario.cjs');

test('the packages work', () => scenario(packages), 80_000);

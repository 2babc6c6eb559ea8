const packages = require('./required.cjs');
const scenario = require('./scenario.cjs');

scenario(packages).then(console.log);

import * as packages from './imported.mjs';
import scenario from './scenario.cjs';

scenario(packages).then(console.log);

// Gives the importing process, and the processes that it starts, the lowest priority.
import { existsSync, readdirSync } from 'node:fs';
import { constants, setPriority } from 'node:os';

// On Linux each thread has its own priority, and those of V8 exist already.
const threads = '/proc/self/task';
const ids = existsSync(threads) ? readdirSync(threads).map(Number) : [process.pid];
for (const id of ids) setPriority(id, constants.priority.PRIORITY_LOW);

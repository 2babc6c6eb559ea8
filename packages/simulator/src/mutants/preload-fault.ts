// Node.js imports this module before the program of a process or thread that runs with a deliberate
// fault. The query of the module's URL has the fault as JSON.
import { type Mutation, plantFault } from './mutation.ts';

plantFault(JSON.parse(decodeURIComponent(new URL(import.meta.url).search.slice(1))) as Mutation);

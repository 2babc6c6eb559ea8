/** The data of znodes in JSON, and the limits. Does not load the schemas. */
export { apiLimits } from '../base/limits.ts';
export { decodeData, encodeData } from './data-encoding.ts';

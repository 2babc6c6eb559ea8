/** The data of znodes in JSON. Does not load the schemas. */
export { decodeData, encodeData } from './data-encoding.ts';

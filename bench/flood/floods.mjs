// The kinds of floods. They use the znodes that flood.mjs creates.
import { OpCode } from '@meerkat/protocol';

/** @typedef {import('@meerkat/protocol').JuteWriter} JuteWriter */

/**
 * @typedef {object} Flood
 * @property {string} name
 * @property {number} type the operation code
 * @property {(writer: JuteWriter, count: number) => void} write writes the record of a request
 * @property {number} [connections] default: 1
 */

const megabyte = new Uint8Array(1_000_000);
const small = new Uint8Array(100);

/** @type {readonly Flood[]} */
export const floods = [
  { name: 'large-writes', type: OpCode.setData, write: (writer) => setData(writer, megabyte) },
  { name: 'long-lists', type: OpCode.getChildren, write: (writer) => read(writer, '/list') },
  { name: 'reads', type: OpCode.getData, write: (writer) => read(writer, '/list') },
  { name: 'writes', type: OpCode.setData, write: (writer) => setData(writer, small) },
  { name: 'multis', type: OpCode.multi, write: multi },
  {
    name: 'watches',
    type: OpCode.exists,
    write: (writer, count) => read(writer, `/${count}`, true),
  },
  {
    name: 'connections',
    type: OpCode.getData,
    write: (writer) => read(writer, '/list'),
    connections: 50,
  },
];

/**
 * @param {JuteWriter} writer
 * @param {string} path
 */
function read(writer, path, watch = false) {
  writer.writeString(path);
  writer.writeBoolean(watch);
}

/**
 * @param {JuteWriter} writer
 * @param {Uint8Array} data
 */
function setData(writer, data) {
  writer.writeString('/flood');
  writer.writeBuffer(data);
  writer.writeInt(-1);
}

/** 5,000 setData. @param {JuteWriter} writer */
function multi(writer) {
  for (let left = 5000; left >= 0; left--) {
    writer.writeInt(left > 0 ? OpCode.setData : -1);
    writer.writeBoolean(left === 0);
    writer.writeInt(-1);
    if (left > 0) setData(writer, small);
  }
}

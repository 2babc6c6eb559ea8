import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { ToolTerminal } from './tool-terminal.ts';
import { transactionText } from './transaction-text.ts';

/** Encodes numbers as ints, and the others with their length. */
function record(...fields: (number | string | Buffer)[]): Buffer {
  return Buffer.concat(
    fields.flatMap((field) => {
      const int = Buffer.alloc(4);
      int.writeInt32BE(typeof field === 'number' ? field : field.length);
      return typeof field === 'number' ? [int] : [int, Buffer.from(field)];
    }),
  );
}

function textOf(...fields: Parameters<typeof record>): string | undefined {
  const header = [0, 1, 1, 0, 1, 0, 0];
  return transactionText(record(...header, ...fields), new ToolTerminal()).split(' zxid 0x1 ')[1];
}

test('a deletion is printed without a quote', () => {
  assert.equal(textOf(OpCode.delete, '/a'), 'delete /a\n');
  assert.equal(textOf(OpCode.deleteContainer, '/a'), 'deleteContainer /a\n');
});

test('the operations of a multi are decoded', () => {
  const operations = [
    [OpCode.createContainer, record('/a', 'x', 1, 31, 'world', 'anyone', 2)],
    [OpCode.setData, record('/a', 'y', 1)],
    [OpCode.check, record('/a', 1)],
    [OpCode.delete, record('/a')],
  ];
  assert.equal(
    textOf(OpCode.multi, 4, ...operations.flat()),
    "multi createContainer:/a,x,[31,s{'world,'anyone}\n],2;setData:/a,y,1;check:/a,1;delete:/a\n",
  );
  assert.equal(textOf(OpCode.multi, 1, OpCode.error, record(-101)), 'multi error:-101\n');
});

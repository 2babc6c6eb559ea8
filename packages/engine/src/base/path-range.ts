/**
 * The position of a path in the bytes of a request or a transaction.
 *
 * It is a class because V8 gives object literals with the same first key one hidden class. A single
 * `{ start: 0.5 }` anywhere in the process would turn all offsets into doubles, which are slower.
 */
export class PathRange {
  start = 0;
  end = 0;

  constructor(start = 0, end = 0) {
    this.start = start;
    this.end = end;
  }
}

/** One frame in a fixture of packages/protocol/src/testdata/golden. */
export interface GoldenFrame {
  readonly step: string;
  readonly from: 'client' | 'server';
  readonly kind: string;
  /** Opcode of the request, or of the request of this reply. */
  readonly type?: number;
  /** Error code of a reply. */
  readonly err?: number;
  /** The frame, including its length. */
  readonly hex: string;
}

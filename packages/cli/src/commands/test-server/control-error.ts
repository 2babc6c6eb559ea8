/** An error reply of the control server, with its HTTP status. */
export class ControlError extends Error {
  override readonly name: string = 'ControlError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The result of a query whose answer is too long for one message. */
export interface Parts<Part> {
  readonly part: Part;
}

/** Work in steps. At each `yield`, the main thread may serve clients, so its data may change. */
export type Sliced<Result> = Generator<undefined, Result, undefined>;

/** Like `Sliced`, but yields the parts of an answer. It continues when they have been consumed. */
export type SlicedParts<Part> = Generator<Part | undefined, void, undefined>;

/** The functions of the main thread that answer a set of queries. They may throw `ApiError`. */
export type Answers<Set> = {
  readonly [Name in keyof Set]: Set[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Answer<Result>
    : never;
};

type Answer<Result> = [Result] extends [Parts<infer Part>]
  ? SlicedParts<Part>
  : Result | Promise<Result> | Sliced<Result>;

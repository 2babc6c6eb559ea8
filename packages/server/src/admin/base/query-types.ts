/** Work in steps. At each `yield`, the main thread may serve clients, so its data may change. */
export type Sliced<Result> = Generator<undefined, Result, undefined>;

/** Like `Sliced`, but yields the parts of an answer. It continues when they have been consumed. */
export type SlicedParts<Part> = Generator<Part | undefined, void, undefined>;

/** The reply to a query whose answer returns `Answer`: a value, a promise, or work in steps. */
export type ResultOf<Answer> = [Answer] extends [Generator<infer Step, infer Result>]
  ? [Step] extends [undefined]
    ? Result
    : never
  : Awaited<Answer>;

/** A part of a reply that is too long for one message. */
export type PartOf<Answer> = Answer extends SlicedParts<infer Part> ? Part : never;

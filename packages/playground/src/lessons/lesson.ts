import type { Action, Scenario } from '../recording/actions.ts';
import type { RecordedEvent } from '../recording/events.ts';
import type { WorldState } from '../recording/world-state.ts';

/** A lesson in the list of all lessons. The page loads only the lesson that it shows. */
export interface CourseEntry {
  readonly title: Text;
  readonly load: () => Promise<Lesson>;
}

/** A prepared world, and steps that lead to one insight. */
export interface Lesson {
  /** Describes the situation, and defines the terms that the steps use. */
  readonly introduction: Text;
  readonly scenario: Scenario;
  readonly view: LessonView;
  readonly steps: readonly LessonStep[];
  /** Shown after the last step. */
  readonly insight: Text;
  /** Applies the insight to a case that the steps have not shown. */
  readonly quiz?: { readonly question: Text; readonly answer: Text };
  /** Compares the lesson with the Java implementation of ZooKeeper. */
  readonly javaNote: Text;
}

/** A task. It is done when the world shows its result, regardless of the way there. */
export interface LessonStep {
  /** The page adds the shell commands in `actions`. */
  readonly task: Text;
  /** One solution. Empty for a step in which the user only watches. */
  readonly actions: readonly Action[];
  /** Conditions that must become true in this order, after the previous step. */
  readonly until: readonly Condition[];
  /** Explains the state of the world at the end of the step. */
  readonly result: Text;
}

/** The parts of the page that a lesson begins with. */
export interface LessonView {
  readonly panel: 'tree' | 'stat' | 'sessions' | 'log';
  /** The znode whose Stat is shown. */
  readonly path?: string;
  /** Whether the requests of clients and their replies are drawn. */
  readonly showsClients: boolean;
}

/** Tests an event, and the state of the world after it. */
export type Condition = (state: WorldState, event: RecordedEvent) => boolean;

/** A text in English and Chinese. Backticks mark code; asterisks mark terms and controls. */
export interface Text {
  readonly en: string;
  readonly zh: string;
}

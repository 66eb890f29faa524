/**
 * The structure of a lesson: a scene and a list of steps. Each step has a fact that it teaches,
 * which the tests verify.
 */
import type { Action, Frame, Partition, Replica } from "../engine/tape.ts";
import type { Course, Processed, RecordOnBoard } from "../state/course.ts";
import type { Settings, Stage } from "../state/settings.ts";

export interface Step {
  /** Each action is a delay in seconds after the previous one, and a command. */
  readonly acts: readonly (readonly [after: number, command: string])[];
  /** Seconds to keep playing after the last action. */
  readonly lasts: number;
  /** Zero-based index of the correct answer, for steps that begin with a question. */
  readonly right?: number;
  readonly fact: (seen: Seen) => boolean;
}

export interface Lesson {
  /** The ID used in links and in the text files. */
  readonly id: string;
  /** Overrides of the scene's default settings. */
  readonly settings?: Partial<Settings>;
  readonly stage?: Stage;
  readonly steps: readonly Step[];
  /** A story that covers the topic in more depth. */
  readonly story?: string;
  /** A scenario in which the same thing happens under load. */
  readonly scenario?: string;
}

export interface Chapter {
  readonly id: string;
  readonly lessons: readonly Lesson[];
}

const SECOND = 1_000_000;

/** Returns the timed actions of a step that starts at `from`, and its end time. */
export function timesOf({ acts, lasts }: Step, from: number): { actions: Action[]; end: number } {
  let at = from;
  const actions = acts.map(([after, command]): Action => {
    at = Math.round(at + after * SECOND);
    return [at, command];
  });
  return { actions, end: Math.round(at + lasts * SECOND) };
}

/** The state at the end of a step, with helpers for writing facts. */
export class Seen {
  readonly course: Course;
  readonly from: number;
  readonly t: number;

  constructor(course: Course, from: number, t: number) {
    this.course = course;
    this.from = from;
    this.t = t;
  }

  get frame(): Frame {
    return this.course.frameAt(this.t) as Frame;
  }

  partition(number = 0): Partition {
    return this.frame.partitions[number] as Partition;
  }

  replica(broker: number, partition = 0): Replica {
    return this.partition(partition).replicas.find((one) => one.broker === broker) as Replica;
  }

  /** The record values in a broker's log. */
  log(broker: number, partition = 0): string {
    return this.replica(broker, partition)
      .log.map(([, word]) => word)
      .join(" ");
  }

  sent(word: string): RecordOnBoard | undefined {
    return this.course.sentAt(this.t).find((one) => one.word === word);
  }

  /** The outcome of a send, or `waiting` if it has none yet. */
  outcome(word: string): string {
    const outcome = this.sent(word)?.outcome;
    return outcome?.is === "failed" ? outcome.code : (outcome?.is ?? "not sent");
  }

  /** Seconds until the producer got a response. */
  took(word: string): number {
    const outcome = this.sent(word)?.outcome;
    return outcome === undefined || outcome.is === "waiting" ? Number.NaN : outcome.took / SECOND;
  }

  processed(word: string): Processed[] {
    return this.course.processedAt(this.t).filter((one) => one.word === word);
  }

  /** The partitions assigned to a group member. */
  shareOf(member: string): readonly string[] {
    const members = this.frame.groups.flatMap((group) => group.members);
    return members.find(({ name }) => name === member)?.partitions ?? [];
  }
}

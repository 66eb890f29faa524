/**
 * The structure of a lesson: a scene and a list of steps. Each step has a fact that it teaches,
 * which the tests verify.
 */
import type { TrackedRecord } from "../../../stories/status/record-tracker.ts";
import type { Action, Frame, Partition, Replica } from "../engine/tape.ts";
import type { Course, Of } from "../state/course.ts";
import type { Settings, Stage } from "../state/settings.ts";

export interface Step {
  /** Each action is a delay in seconds after the previous one, and a command. */
  readonly acts: readonly (readonly [after: number, command: string])[];
  /** Seconds to keep playing after the last action. */
  readonly lasts: number;
  /** The ID of the correct answer in the text files, for steps that begin with a question. */
  readonly right?: string;
  /** The page shows the step's result only if this holds. */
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

/** A step's actions, with the times at which it starts and ends. */
export interface TimedStep {
  readonly from: number;
  readonly actions: readonly Action[];
  readonly end: number;
}

/** Each step starts when the one before it ends, so a lesson always is the run that its tests check. */
export function timesOf({ steps }: Lesson): TimedStep[] {
  let at = 0;
  const after = (seconds: number): number => (at = Math.round(at + seconds * SECOND));
  return steps.map(({ acts, lasts }) => ({
    from: at,
    actions: acts.map(([delay, command]): Action => [after(delay), command]),
    end: after(lasts),
  }));
}

/** The state at the end of a step, with helpers for writing facts. */
export class Seen {
  readonly course: Course;
  readonly t: number;

  constructor(course: Course, t: number) {
    this.course = course;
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

  sent(word: string): TrackedRecord | undefined {
    return this.frame.records.find((one) => one.word === word);
  }

  /** How many times a record has left the producer. */
  attempts(word: string): number {
    return this.course.of("sent", this.t).filter((one) => one.word === word).length;
  }

  outcome(word: string): string {
    return this.sent(word)?.outcome ?? "not sent";
  }

  /** Seconds until the record was acknowledged. */
  took(word: string): number {
    const sent = this.sent(word);
    return sent?.outcome === "acknowledged" ? sent.took / SECOND : Number.NaN;
  }

  processed(word: string): Of<"processed">[] {
    return this.course.of("processed", this.t).filter((one) => one.word === word);
  }

  /** The partitions assigned to a group member. */
  shareOf(member: string): readonly string[] {
    const members = this.frame.groups.flatMap((group) => group.members);
    return members.find(({ name }) => name === member)?.partitions ?? [];
  }
}

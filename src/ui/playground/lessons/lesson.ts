/** The form of a lesson: a scene, and steps that act in it. Each step's fact is what it teaches; tests hold it. */
import type { Action, Frame, Partition, Replica } from "../engine/tape.ts";
import type { Course, Processed, RecordOnBoard } from "../state/course.ts";
import type { Settings, Stage } from "../state/settings.ts";

export interface Step {
  /** Seconds after the act before it, and a command. */
  readonly acts: readonly (readonly [after: number, command: string])[];
  /** So many seconds are shown after the last act. */
  readonly lasts: number;
  /** Which of the answers in the texts is right, from 0, where the step begins with a guess. */
  readonly right?: number;
  readonly fact: (seen: Seen) => boolean;
}

export interface Lesson {
  /** As in links, and in the texts. */
  readonly id: string;
  /** Where the settings of the scene are not the usual ones. */
  readonly settings?: Partial<Settings>;
  readonly stage?: Stage;
  readonly steps: readonly Step[];
  /** A story of the project that goes deeper. */
  readonly story?: string;
  /** A scenario of the project in which this happens under load. */
  readonly scenario?: string;
}

export interface Chapter {
  readonly id: string;
  readonly lessons: readonly Lesson[];
}

const SECOND = 1_000_000;

/** The acts of a step that begins at `from`, and when it ends. */
export function timesOf({ acts, lasts }: Step, from: number): { actions: Action[]; end: number } {
  let at = from;
  const actions = acts.map(([after, command]): Action => {
    at = Math.round(at + after * SECOND);
    return [at, command];
  });
  return { actions, end: Math.round(at + lasts * SECOND) };
}

/** A universe at the end of a step, as facts ask for it. */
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

  /** The words in a broker's log. */
  log(broker: number, partition = 0): string {
    return this.replica(broker, partition)
      .log.map(([, word]) => word)
      .join(" ");
  }

  sent(word: string): RecordOnBoard | undefined {
    return this.course.sentAt(this.t).find((one) => one.word === word);
  }

  /** How it ended, in a word; `waiting` before. */
  outcome(word: string): string {
    const outcome = this.sent(word)?.outcome;
    return outcome?.is === "failed" ? outcome.code : (outcome?.is ?? "not sent");
  }

  /** Seconds until the producer heard. */
  took(word: string): number {
    const outcome = this.sent(word)?.outcome;
    return outcome === undefined || outcome.is === "waiting" ? Number.NaN : outcome.took / SECOND;
  }

  processed(word: string): Processed[] {
    return this.course.processedAt(this.t).filter((one) => one.word === word);
  }

  /** What a member of the group reads. */
  shareOf(member: string): readonly string[] {
    const members = this.frame.groups.flatMap((group) => group.members);
    return members.find(({ name }) => name === member)?.partitions ?? [];
  }
}

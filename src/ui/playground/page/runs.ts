/** The simulated runs behind the board: one, or several side by side. */
import type { Answer } from "../engine/tape.ts";
import { Course } from "../state/course.ts";
import type { Plan } from "../state/plans.ts";
import { Line, Sights } from "../state/player.ts";
import { type Problem, problemOf } from "../state/problem.ts";
import { Engine } from "./engine.ts";

/** How long to simulate without activity. A producer can wait silently for two minutes. */
const PATIENCE = 130_000_000;
/** The same for a consumer, which notices a new partition within five minutes. */
const METADATA_PATIENCE = 310_000_000;
/** How long an action may take to show its first effect. */
const FIRST_EFFECT = 1_000_000;

/** One simulated cluster on the board. */
export interface Side extends Plan {
  readonly course: Course;
  readonly sights: Sights;
  readonly reported: number;
}

/** A run that could not be carried out. */
export interface Refusal {
  readonly problem: Problem;
  /** The number of the plan's actions from the one that failed to the last. */
  readonly rest: number;
}

export class Runs {
  sides: readonly Side[] = [];
  /** The noteworthy events of all sides. */
  sights = new Sights([], []);
  line = new Line(this.sights, 0);
  readonly #engine = new Engine();

  /** `opening` is the prerecorded start of the first cluster. */
  constructor(plans: readonly Plan[], opening: Answer | null) {
    this.#take(plans, [opening && { ...opening, reported: 0 }]);
  }

  /** The sides that can run. */
  get live(): Side[] {
    return this.sides.filter(({ problem }) => problem === null);
  }

  /** When each block of a story that has been played ends. Its clusters take different times. */
  get blockEnds(): number[] {
    return (this.sides[0]?.blocks ?? []).map((_, i) =>
      Math.max(...this.sides.map(({ course, blocks }) => course.ends[(blocks[i] ?? 0) - 1] ?? 0)),
    );
  }

  /** The time up to which all sides are simulated. */
  get now(): number {
    const ends = this.live.map(({ course }) => course.now);
    return Math.max(this.blockEnds.at(-1) ?? 0, ends.length === 0 ? 0 : Math.min(...ends));
  }

  /** The time until which the clock has to run, as far as is known. It is over once nothing is unresolved. */
  get restsAt(): number {
    const { now, live } = this;
    const acted = live.flatMap(({ course }) =>
      course.ends.slice(-1).map((end) => end + FIRST_EFFECT),
    );
    const statuses = live.flatMap(({ course }) => course.frameAt(now)?.status ?? []);
    if (statuses.every(({ isSettled }) => isSettled)) return Math.max(0, ...acted);
    if (statuses.some(({ isWaiting }) => isWaiting)) return now + PATIENCE;
    const awaitsRefresh = statuses.some(({ statement }) => statement.kind === "unassigned");
    return (this.sights.moments.at(-1) ?? 0) + (awaitsRefresh ? METADATA_PATIENCE : PATIENCE);
  }

  /**
   * Runs the plans up to a time, replaying from the start if the past has changed. With `next`, it only
   * continues the sides that are not ahead, up to their next event. After a refusal, `sides` is unchanged.
   */
  async run(plans: readonly Plan[], until: number, next = false): Promise<Refusal | null> {
    const { now } = this;
    const results = [...plans];
    const answers: (Answer | null)[] = plans.map(() => null);
    for (const [lane, plan] of plans.entries()) {
      const { scene, actions, name, problem } = plan;
      const side = this.#sideFor(plan, lane);
      const isCompared = lane > 0 && name === "";
      if (problem !== null && !isCompared) return { problem, rest: actions.length };
      if (problem !== null || (next && (side?.course.now ?? 0) > now)) continue;
      const known = side?.reported ?? 0;
      const answer = await this.#engine.ask({ lane, scene, actions, until, next, known });
      const { failure } = answer;
      if (failure === null) answers[lane] = answer;
      else {
        const why = problemOf(failure, actions[failure.action]?.[1]);
        if (!isCompared)
          return { problem: why, rest: actions.length - Math.max(0, failure.action) };
        results[lane] = { ...plan, problem: why };
      }
    }
    this.#take(results, answers);
    return null;
  }

  #sideFor({ scene }: Plan, lane: number): Side | undefined {
    const side = this.sides[lane];
    return side?.problem === null && side.scene.join("\n") === scene.join("\n") ? side : undefined;
  }

  #take(plans: readonly Plan[], answers: readonly (Answer | null)[]): void {
    this.sides = plans.map((plan, lane) => {
      const { course = new Course(), reported = 0 } = this.#sideFor(plan, lane) ?? {};
      const answer = answers[lane];
      if (answer != null) course.take(answer);
      const sights = new Sights([course], plan.actions);
      return { ...plan, course, sights, reported: answer?.reported ?? reported };
    });
    const courses = this.live.map(({ course }) => course);
    this.sights = new Sights(courses, this.sides[0]?.actions ?? []);
    this.line = new Line(this.sights, this.now);
  }
}

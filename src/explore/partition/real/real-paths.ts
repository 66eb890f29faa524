/** Takes covering paths of the search on real Kafka, until one has a finding or the caller stops. */

import { untested } from "../../../scenario/requirement.ts";
import { type ChangeCoverage, changeCoverage } from "../../../trial/judge/change-coverage.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { type UnsavedFailure, unsavedFailure } from "../../engine/report.ts";
import { verdictOf } from "../../engine/verdict.ts";
import type { Question } from "../question.ts";
import { type CoveringPath, CoveringPaths } from "./covering-paths.ts";
import type { RealAnswer, RealFinding } from "./real-answer.ts";
import { type Backend, type TakenPath, takePath } from "./real-path.ts";

export interface RealPathRequest {
  /** They take turns. */
  readonly questions: readonly Question[];
  readonly backend: Backend;
  /** A release, or the folder of its jars. */
  readonly kafka: string;
  /** Returns the path of the file, or null if it cannot be written. */
  save(failure: UnsavedFailure): string | null;
}

interface Progress {
  readonly question: Question;
  readonly paths: CoveringPaths;
  readonly covered: Set<string>;
}

export class RealPaths {
  readonly #request: RealPathRequest;
  readonly #progress: readonly Progress[];
  readonly #paths = { taken: 0, agreed: 0 };
  readonly #endedByBugs: { [bug: string]: number } = {};
  /** The probes in changed code that have run. */
  readonly #probes = new Set<number>();
  #agreedSteps = 0;
  #finding: RealFinding | null = null;
  #last: TrialResult | null = null;

  constructor(request: RealPathRequest) {
    this.#request = request;
    this.#progress = request.questions.map((question) => ({
      question,
      paths: new CoveringPaths(),
      covered: new Set(),
    }));
  }

  /** Yields the number of finished paths many times a second. A path that is cut short does not count. */
  *run(): Generator<number, void, void> {
    for (const { question, paths } of this.#progress)
      for (const _ of paths.generate(question)) yield 0;
    for (let hasPaths = true; hasPaths; ) {
      hasPaths = false;
      for (const { paths, covered } of this.#progress) {
        const path = paths.next();
        if (path === null) continue;
        hasPaths = true;
        for (const _ of this.#take(path, covered)) yield this.#paths.taken;
        if (this.#finding !== null) return;
        yield this.#paths.taken;
      }
    }
  }

  *#take(path: CoveringPath, covered: Set<string>): Generator<void, void, void> {
    const taken = yield* takePath(path.conformance, path.steps, this.#request.backend);
    const { result, steps, difference, fatalBug } = taken;
    const agreed = difference === null ? steps.length : Math.max(0, steps.length - 1);
    this.#last = result;
    this.#paths.taken++;
    this.#agreedSteps += agreed;
    for (const outcome of path.outcomes.slice(0, agreed).flat()) covered.add(outcome);
    for (const probe of result.executed?.probes ?? []) this.#probes.add(probe);
    if (fatalBug !== null && result.verdict !== "violated")
      this.#endedByBugs[fatalBug] = (this.#endedByBugs[fatalBug] ?? 0) + 1;
    else if (result.verdict === "held") this.#paths.agreed++;
    else this.#finding = this.#findingOf(taken);
  }

  #findingOf({ result, steps, difference }: TakenPath): RealFinding {
    const [violation] = result.violations;
    const label = `real-${violation?.check ?? (difference === null ? "inconclusive" : "disagreement")}`;
    return {
      description: violation
        ? `${violation.check} failed: ${violation.observed}`
        : (result.why as string),
      steps,
      difference,
      file: this.#request.save(unsavedFailure(result, [], label)),
    };
  }

  answer(): RealAnswer {
    const finding = this.#finding;
    const coverage = this.#changeCoverage();
    const isViolated = this.#last?.verdict === "violated";
    const doubts = [
      finding && {
        reason: finding.description,
        remedy: "Replay the path, to see at which step real Kafka departs from the search",
      },
      this.#paths.agreed === 0 && {
        reason: "no path was taken to its end",
        remedy: "Raise --budget",
      },
      coverage?.executed === "none" && {
        reason: "your change never ran on these paths",
        remedy: "Test the change with trial campaign --real, on a scenario that uses it",
      },
    ].flatMap((why) => (why ? untested({ kind: "bound", name: "--real" }, why) : []));
    const sum = (count: (progress: Progress) => number): number =>
      this.#progress.reduce((total, progress) => total + count(progress), 0);
    return {
      verdict: verdictOf(isViolated, doubts),
      kafka: this.#request.kafka,
      reason: doubts[0]?.reason ?? null,
      untested: isViolated ? [] : doubts,
      finding,
      paths: { ...this.#paths },
      agreedSteps: this.#agreedSteps,
      outcomes: {
        covered: sum(({ covered }) => covered.size),
        known: sum(({ paths }) => paths.outcomeCount),
      },
      endedByBugs: { ...this.#endedByBugs },
      changeCoverage: coverage,
    };
  }

  #changeCoverage(): ChangeCoverage | null {
    const { executed, jvmStart } = this.#last ?? {};
    return executed === undefined ? null : changeCoverage(executed.code, this.#probes, jvmStart);
  }
}

/** Applies the conditions in a scenario's `failOn` to the ordinary trials of a search. */
import { conditionKind } from "../../trial/conditions/index.ts";
import { brokenBy, type FailOn, parseFailOn } from "../../trial/failure/conditions.ts";
import { conditionsFor, unmetDemands } from "../../trial/failure/requirements.ts";
import { topicsIn } from "../../trial/failure/scope.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import { untestedConditions } from "../../trial/gate/conditions.ts";
import { undividedConditions } from "../../trial/gate/known-bugs.ts";
import { demandsOn } from "../../trial/gate/question.ts";
import type { TrialResult } from "../../trial/result.ts";
import { distinctBy } from "../../util/group-by.ts";
import type { Doubt } from "../engine/doubts.ts";
import { unsavedFailure } from "../engine/report.ts";
import type { SampledConditions, SampleReport, UnsavedHarm } from "../engine/sought.ts";
import { injectedFaults } from "./injected-faults.ts";
import type { FileSampleRequest } from "./trial-list.ts";

export class FileConditions {
  readonly #request: FileSampleRequest;
  readonly #untested = new UntestedAcrossTrials();
  readonly #broken: (UnsavedHarm | null)[];
  #hasTrials = false;

  constructor(request: FileSampleRequest) {
    this.#request = request;
    this.#broken = request.sought.map(() => null);
  }

  add(result: TrialResult): void {
    const failOn = conditionsFor(result.scenario);
    if (failOn.length === 0) return;
    const { allowKnownBugs } = this.#request;
    const unmet = unmetDemands(demandsOn({ allowKnownBugs }, result), result);
    for (const { condition, observed } of unmet) {
      if (condition === undefined || !failOn.includes(condition)) continue;
      this.#broken[this.#inquiryOf(condition, result)] ??= {
        harm: "condition",
        description: `${observed}, which meets ${condition}`,
        faults: injectedFaults(result).length,
        cause: null,
        isTolerated: false,
        failure: unsavedFailure(result, [condition], "trial-condition"),
      };
    }
    if (result.why !== null) return;
    this.#hasTrials = true;
    const lacks = untestedConditions(failOn, result);
    this.#untested.add([
      ...lacks.map((lack) => ({ ...lack, isOnceEnough: true }) as const),
      ...(allowKnownBugs ? undividedConditions(result) : []),
    ]);
  }

  /** That of a topic in which the trial meets the condition. */
  #inquiryOf(text: string, result: TrialResult): number {
    const condition = parseFailOn(text) as FailOn;
    const hasTopics = conditionKind(condition).scopes(condition).includes("topic");
    const topics = (hasTopics ? topicsIn(condition.scope, result.outcome) : [])
      .map(({ name }) => name)
      .filter((scope) => brokenBy({ ...condition, scope }, result) !== null);
    const index = this.#request.sought.findIndex((own) =>
      own.some(({ inputs }) => inputs?.some(({ topic }) => topics.includes(topic))),
    );
    return index < 0 ? this.#mainInquiry : index;
  }

  get #mainInquiry(): number {
    const { sought } = this.#request;
    const ofPartition = sought.findIndex((own) => own.some(({ inputs }) => inputs !== null));
    return ofPartition < 0 ? sought.findIndex((own) => own.length > 0) : ofPartition;
  }

  get sampled(): SampledConditions {
    return {
      inquiry: this.#mainInquiry,
      broken: this.#broken,
      untested: this.#hasTrials ? this.#untested.list() : null,
    };
  }
}

/** Returns what the conditions add to an inquiry's report. One trial of any job is enough to measure each. */
export function conditionsReport(
  parts: readonly SampledConditions[],
  inquiry: number,
): Pick<SampleReport, "findings" | "doubts"> {
  const own = parts.filter((part) => part.inquiry === inquiry);
  const lists = own.flatMap(({ untested }) => (untested ? [untested] : []));
  const open = lists
    .flat()
    .filter(
      ({ name, isOnceEnough }) =>
        !isOnceEnough || lists.every((list) => list.some((other) => other.name === name)),
    );
  const doubts = distinctBy(open, ({ name }) => name).map(
    ({ reason, remedy }): Doubt => ({ kind: "untested-condition", reason, remedy }),
  );
  return { findings: parts.flatMap(({ broken }) => broken[inquiry] ?? []), doubts };
}

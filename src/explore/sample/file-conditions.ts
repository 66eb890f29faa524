/** Applies the conditions in a scenario's `failOn` to the ordinary trials of a search. */

import type { UntestedRequirement } from "../../scenario/requirement.ts";
import { conditionKind } from "../../trial/conditions/index.ts";
import { brokenBy, type FailOn, parseFailOn } from "../../trial/failure/conditions.ts";
import { conditionsFor, unmetDemands } from "../../trial/failure/requirements.ts";
import { topicsIn } from "../../trial/failure/scope.ts";
import { UntestedAcrossTrials } from "../../trial/gate/across-trials.ts";
import { missingWork, untestedAmong, untestedConditions } from "../../trial/gate/conditions.ts";
import { undividedConditions } from "../../trial/gate/known-bugs.ts";
import { demandsOn } from "../../trial/gate/question.ts";
import type { TrialResult } from "../../trial/result.ts";
import { distinctBy } from "../../util/group-by.ts";
import { lazyCopy } from "../../util/lazy-copy.ts";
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
    const { allowKnownBugs, failOn: searched } = this.#request;
    if (failOn.length + searched.length === 0) return;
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
    const lacks = [...unmeasuredBySearch(searched, result), ...untestedConditions(failOn, result)];
    this.#untested.add(
      [
        ...lacks.map((lack) => ({ ...lack, isOnceEnough: true }) as const),
        ...(allowKnownBugs ? undividedConditions(result) : []),
      ],
      result.outcome,
    );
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

/** The search has its own writes, so only trials show that the user's clients can measure a condition. */
function unmeasuredBySearch(
  searched: readonly string[],
  result: TrialResult,
): UntestedRequirement[] {
  const { clientWork, scenario } = result;
  if (scenario.cluster.brokers === 0 || clientWork.writers.length === 0) return [];
  // It also has its own faults.
  const trial = lazyCopy(result, {
    clientWork: { ...clientWork, faults: [], areActionsWritten: false },
  });
  return untestedAmong(searched, (condition) => missingWork(condition, trial));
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

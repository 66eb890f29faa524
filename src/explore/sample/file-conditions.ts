/** Applies the conditions in a scenario's `failOn` to the ordinary trials of a search. */
import { conditionsFor, unmetDemands } from "../../trial/failure/requirements.ts";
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
  #broken: UnsavedHarm | null = null;
  #hasTrials = false;

  constructor(request: FileSampleRequest) {
    this.#request = request;
  }

  add(result: TrialResult): void {
    const failOn = conditionsFor(result.scenario);
    if (failOn.length === 0) return;
    const { allowKnownBugs } = this.#request;
    const unmet = unmetDemands(demandsOn({ allowKnownBugs }, result), result);
    const { condition, observed } = unmet.find((one) => failOn.includes(one.condition ?? "")) ?? {};
    if (condition !== undefined)
      this.#broken ??= {
        harm: "condition",
        description: `${observed}, which meets ${condition}`,
        faults: injectedFaults(result).length,
        cause: null,
        isTolerated: false,
        failure: unsavedFailure(result, [condition], "trial-condition"),
      };
    if (result.why !== null) return;
    this.#hasTrials = true;
    const lacks = untestedConditions(failOn, result);
    this.#untested.add([
      ...lacks.map((lack) => ({ ...lack, isOnceEnough: true }) as const),
      ...(allowKnownBugs ? undividedConditions(result) : []),
    ]);
  }

  get sampled(): SampledConditions {
    const { sought } = this.#request;
    const ofPartition = sought.findIndex((own) => own.some(({ inputs }) => inputs !== null));
    return {
      inquiry: ofPartition < 0 ? sought.findIndex((own) => own.length > 0) : ofPartition,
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
  return { findings: own.flatMap(({ broken }) => broken ?? []), doubts };
}

/** Adds up the coverage of many trials. A check counts as evaluated if any trial evaluated it. */
import type { Exposure } from "../../checks/waivers/exposure.ts";
import {
  CHECK_NAMES,
  type Coverage,
  exemptShares,
  NO_EXPOSURE,
} from "../../trial/judge/coverage.ts";
import type { TrialSummary } from "../workers/task.ts";

export class CoverageSum {
  /** Each evaluated check, with the part that is missing, or null once a trial has evaluated all of it. */
  readonly #evaluated = new Map<string, string | null>();
  #exposure = NO_EXPOSURE;
  /** Trials that recorded their coverage. Crashed trials and journals of earlier releases did not. */
  trials = 0;

  add(coverage: TrialSummary["coverage"]): void {
    if (coverage === null) return;
    this.trials++;
    for (const check of coverage.evaluated) {
      if (this.#evaluated.get(check) === null) continue;
      this.#evaluated.set(
        check,
        coverage.partial.find((one) => one.check === check)?.except ?? null,
      );
    }
    const sum = (kind: keyof Exposure) => ({
      exempt: this.#exposure[kind].exempt + coverage.exposure[kind].exempt,
      total: this.#exposure[kind].total + coverage.exposure[kind].total,
    });
    this.#exposure = { loss: sum("loss"), stall: sum("stall"), duplicate: sum("duplicate") };
  }

  coverage(): Coverage {
    const reason = this.trials === 0 ? "coverage was not recorded" : "no trial evaluated it";
    const skipped = CHECK_NAMES.filter((check) => !this.#evaluated.has(check));
    const evaluated = [...this.#evaluated.keys()].sort();
    return {
      evaluated,
      partial: evaluated.flatMap((check) => {
        const except = this.#evaluated.get(check) ?? null;
        return except === null ? [] : { check, except };
      }),
      skipped: skipped.map((check) => ({ check, reason })),
      exempt: exemptShares(this.#exposure),
      exposure: this.#exposure,
    };
  }
}

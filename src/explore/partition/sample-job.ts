/** Runs a variant's sample of ordinary trials as one of the jobs of its search. */

import type { TrialResult } from "../../trial/result.ts";
import { isOutage, type SampledHarm } from "../engine/answer.ts";
import type { Job } from "../engine/inquiry.ts";
import { emptyReport, unsavedFailure } from "../engine/report.ts";
import type { Host } from "../engine/subject.ts";
import type { Question } from "./question.ts";

export interface SampleRequest extends Question, Host {
  /** The search's bound. The sample ends at the first harm that takes no more faults. */
  readonly faults: number;
  /** The harms that count. */
  readonly harms: readonly string[];
}

export interface SampleFinding extends Pick<SampledHarm, "harm" | "description" | "faults"> {
  /** The shrunk trial. */
  readonly result: TrialResult;
  /** The conditions on which its failure file fails, besides a violation. */
  readonly failOn: readonly string[];
}

export interface VariantSample {
  readonly trials: number;
  readonly found: SampleFinding | null;
}

/** The generators of trials are in a higher layer, which passes this in. It yields the share that is done. */
export type Sampler = (request: SampleRequest) => Generator<number, VariantSample, undefined>;

/** It follows the search of one fault, which is quicker. Harm ends the search at its number of faults. */
export function sampleJob(sampler: Sampler, request: SampleRequest, suffix: string): Job {
  const initial = emptyReport([]);
  const faults = Math.min(1, Math.max(0, request.faults - 1));
  return {
    initial,
    *run() {
      yield { kind: "progress", faults, states: 0, done: 0 };
      const sampling = sampler(request);
      let next = sampling.next();
      for (; !next.done; next = sampling.next())
        yield { kind: "progress", faults, states: 0, done: 0 };
      const { trials, found } = next.value;
      const findings = (found === null ? [] : [found]).map(({ result, failOn, ...harm }) => ({
        ...harm,
        cause: null,
        isTolerated: false,
        failure: unsavedFailure(result, failOn, `sampled-${harm.harm}${suffix}`),
      }));
      const sample = { trials, tried: [], findings, reductions: [], doubts: [] };
      const refutedAt =
        found !== null && !isOutage(found) && found.faults <= request.faults
          ? Math.max(faults, found.faults)
          : null;
      yield { kind: "report", report: { ...initial, sample, refutedAt, isSufficient: true } };
    },
  };
}

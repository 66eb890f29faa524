/**
 * Judges the swarm's trials of one soak together.
 *
 * The unmodified model fails in many ways that are each rare, whereas a regression fails in one way again and
 * again. So a violation fails the soak only if it loses records or repeats. The others are leads.
 */
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { readJournalTrials } from "../../src/campaign/files/journal.ts";
import {
  isFailure,
  isNondeterministic,
  type TrialSummary,
} from "../../src/campaign/workers/task.ts";
import { getOrCreate } from "../../src/util/maps.ts";
import { plural } from "../../src/util/numbers.ts";

/** So many failures of one check are a regression, even in a short soak. */
const REPEATS = 3;
/** That limit grows by one with so many trials. */
const TRIALS_PER_REPEAT = 2_500;
/** The same for the failures of all checks together. */
const TRIALS_PER_LEAD = 500;

export interface Failure {
  readonly trial: Pick<
    TrialSummary,
    "seed" | "violations" | "losses" | "error" | "fingerprint" | "secondFingerprint"
  >;
  /** The path of its failure file within the job's folder, if it has one. */
  readonly file: string | null;
}

export interface Campaign {
  readonly trials: number;
  readonly failures: readonly Failure[];
}

/** Reads the journal in a job's folder, which has every trial that ended. */
export function readCampaign(folder: string): Campaign {
  let trials = 0;
  const failures: Failure[] = [];
  for (const journal of globSync("store/campaigns/*.ndjson", { cwd: folder })) {
    readJournalTrials(join(folder, journal), journal, (line) => {
      trials++;
      if (isFailure(line.trial)) failures.push(line);
    });
  }
  return { trials, failures };
}

/** Returns why one trial is enough to fail the soak, or null if it is a lead. */
export function whyUrgent({ trial }: Failure): string | null {
  if (trial.error !== null) return "an internal error";
  if (isNondeterministic(trial)) return "two fingerprints";
  const lost = trial.losses.filter(({ status }) => status === "violated");
  const records = lost.reduce((sum, loss) => sum + loss.records, 0);
  return records > 0 ? `${plural(records, "record")} lost for no known cause` : null;
}

export class Triage {
  #trials = 0;
  #failed = 0;
  readonly #urgent: string[] = [];
  /** The files of the failed trials, by the check that failed. */
  readonly #leads = new Map<string, string[]>();

  /** `folder` is where the job's files are kept. */
  add({ trials, failures }: Campaign, folder: string): void {
    this.#trials += trials;
    this.#failed += failures.length;
    for (const failure of failures) {
      const { trial, file } = failure;
      const place = file === null ? `seed ${trial.seed} in ${folder}` : join(folder, file);
      const why = whyUrgent(failure);
      if (why !== null) this.#urgent.push(`${why}: ${place}`);
      const checks = trial.violations.map(({ check }) => check);
      for (const check of new Set(checks.length > 0 ? checks : ["inconclusive"]))
        getOrCreate(this.#leads, check, () => []).push(place);
    }
  }

  /** Why the soak fails. Empty if it has only leads. */
  get reasons(): string[] {
    const limit = (trialsPerFailure: number): number =>
      REPEATS + Math.floor(this.#trials / trialsPerFailure);
    const share = (count: number): string => `${count} of ${plural(this.#trials, "trial")}`;
    const repeated = [...this.#leads]
      .filter(([, files]) => files.length >= limit(TRIALS_PER_REPEAT))
      .map(([check, files]) => `${check} repeats, in ${share(files.length)}`);
    const isFrequent = this.#failed > limit(TRIALS_PER_LEAD);
    const frequent = isFrequent ? [`${share(this.#failed)} failed, which is unusually many`] : [];
    return [...this.#urgent, ...repeated, ...frequent];
  }

  get lines(): string[] {
    if (this.#trials === 0) return [];
    const leads = [...this.#leads].sort(([a], [b]) => (a < b ? -1 : 1));
    return [
      `The swarm ran ${plural(this.#trials, "trial")}, of which ${this.#failed} did not hold.`,
      ...this.reasons.map((reason) => `  Failed     ${reason}`),
      ...leads.flatMap(([check, files]) => files.map((file) => `  Lead       ${check}: ${file}`)),
    ];
  }
}

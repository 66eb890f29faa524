/**
 * `trial campaign --confirm`: reruns trials of the model on real Kafka, with the same cluster, load and
 * faults. It takes the first trial that had each cause of loss, and the first that met each `--fail-on`.
 */

import type { ScenarioSource } from "../../../src/campaign/library.ts";
import type { BatchRunner, TrialSummary } from "../../../src/campaign/workers/task.ts";
import type { CheckName } from "../../../src/checks/catalogue.ts";
import { causeName } from "../../../src/checks/waivers/outside.ts";
import type { FlagReader } from "../../../src/cli/campaign/campaign-plan.ts";
import { realOverrides } from "../../../src/cli/request/real-option.ts";
import { forScenarios, readRequest } from "../../../src/cli/request/request-options.ts";
import type { RealKafka } from "../../../src/cluster/backend.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { conditionsIn, metCondition } from "../../../src/trial/failure/requirements.ts";
import { runCommand } from "../../../src/ui/report/terminal/commands.ts";
import { field } from "../../../src/ui/report/terminal/fields.ts";
import { plural } from "../../../src/ui/report/terminal/text.ts";
import { isOlder } from "../../../src/util/versions.ts";

/** Only losses are confirmed unasked, since other findings can have a different cause in every trial. */
const LOSSES: readonly string[] = [
  "NoAcknowledgedWriteLost",
  "lost-write",
  "unseen",
] satisfies CheckName[];
/** Maximum number of reruns. Each takes as long as many model trials. */
const MOST = 5;

/** The campaign that the trials came from. */
interface Origin {
  readonly scenarios: readonly { readonly name: string; readonly source: ScenarioSource }[];
  readonly overrides: readonly Override[];
  readonly kafka: RealKafka;
}

interface Rerun {
  /** The name of the bug or waiver, of the violated check, or of the condition. */
  readonly reason: string;
  readonly trial: TrialSummary;
  /** Set if the trial is rerun for this `--fail-on` condition. */
  readonly condition?: string | undefined;
}

/** The model runs the trials that real Kafka would. */
export const readConfirmationFlags: FlagReader = (options, sources, io) => {
  const common = readRequest({ ...options, real: true }, io, sources);
  return { ...forScenarios(common, sources, options, io), kafka: null };
};

export class Confirmation {
  readonly #conditions: readonly string[];
  readonly #losses = new Map<string, Rerun>();
  readonly #met = new Map<string, Rerun>();

  constructor(failOn: readonly string[] = []) {
    this.#conditions = conditionsIn(failOn);
  }

  add(trial: TrialSummary): void {
    for (const reason of reasonsOf(trial)) {
      if (!this.#losses.has(reason)) this.#losses.set(reason, { reason, trial });
    }
    for (const condition of conditionsIn([...(trial.failOn ?? []), ...this.#conditions])) {
      if (!this.#met.has(condition) && howMet(condition, trial) !== undefined)
        this.#met.set(condition, { reason: condition, trial, condition });
    }
  }

  /** Runs the trials in sequence, printing each result as it arrives. */
  async run(
    runner: BatchRunner,
    { scenarios, overrides, kafka }: Origin,
    say: (lines: readonly string[]) => void,
  ): Promise<void> {
    const losses = [...this.#losses.values()];
    const results = new Map<TrialSummary, TrialSummary | undefined>();
    say(["", headingOf(this.#met.size, losses.length)]);
    for (const { reason, trial, condition } of [...this.#met.values(), ...losses.slice(0, MOST)]) {
      const { scenario, seed } = trial;
      const source = scenarios.find(({ name }) => name === scenario)?.source;
      if (source === undefined) continue;
      const seeds = [{ seed, verify: false, known: false }];
      const batch = { scenario: 0, source, variant: null, overrides, seeds, ...kafka };
      if (!results.has(trial)) results.set(trial, (await runner.run(batch))[0]);
      const real = results.get(trial);
      // On a release with both control planes, the scenario could name the other one.
      const implied = isOlder(kafka.real, "4.0") ? ["fit=real"] : ["fit=real", "mode=kraft"];
      const own = overrides.filter(({ key, value }) => !implied.includes(`${key}=${value}`));
      const command = runCommand({
        scenario: source.argument,
        seed,
        variant: null,
        overrides: [...own, ...realOverrides(kafka)],
        failOn: condition === undefined ? [] : [condition],
      });
      say([field(reason, verdictOn({ reason, condition }, real)), `  ${command}`]);
    }
    const left = losses.length - MOST;
    if (left > 0) say([field("", `${plural(left, "other cause")}, not tried`)]);
  }
}

function reasonsOf({ violations, outside }: TrialSummary): string[] {
  const lost = (check: string) => LOSSES.includes(check);
  return [
    ...violations.filter(({ check }) => lost(check)).map(({ check }) => check),
    ...outside.filter(({ check }) => lost(check)).map(causeName),
  ];
}

function headingOf(conditions: number, losses: number): string {
  const subjects = [
    conditions > 0 ? plural(conditions, "--fail-on condition") : [],
    losses > 0 ? `${plural(losses, "cause")} of loss` : [],
  ].flat();
  return subjects.length === 0
    ? "Nothing was rerun on real Kafka, because no trial lost a record or met a --fail-on condition."
    : `Rerunning ${subjects.join(" and ")} on real Kafka:`;
}

/** Describes how a trial meets a condition, or returns undefined if it does not. */
function howMet(condition: string, trial: TrialSummary): string | undefined {
  return metCondition(condition, trial)?.observed;
}

/** Describes how real Kafka lost records, or returns undefined if it lost none. */
function howLost(reason: string, real: TrialSummary): string | undefined {
  const reasons = [...new Set(reasonsOf(real))];
  if (reasons.length === 0) return undefined;
  return reasons.includes(reason)
    ? "real Kafka lost records for the same reason"
    : `real Kafka lost records too, but for another reason: ${reasons.join(", ")}`;
}

function verdictOn(
  { reason, condition }: Omit<Rerun, "trial">,
  real: TrialSummary | undefined,
): string {
  if (real === undefined) return "not run";
  const shown = condition === undefined ? howLost(reason, real) : howMet(condition, real);
  if (shown !== undefined) return `confirmed: ${shown}`;
  return real.verdict === "unknown"
    ? `inconclusive on real Kafka: ${real.why}`
    : "not reproduced on real Kafka";
}

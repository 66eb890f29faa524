/**
 * `trial campaign --confirm`: reruns the model's losses on real Kafka. For each cause, the first
 * trial that lost records runs again with the same cluster, load and faults.
 */
import { parseText, type ScenarioSource } from "../../campaign/library.ts";
import type { BatchRunner, TrialSummary } from "../../campaign/workers/task.ts";
import type { CheckName } from "../../checks/catalogue.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import { unusedReleaseNotes } from "../../extensions/real-kafka/unused-release.ts";
import type { Override } from "../../scenario/overrides.ts";
import { warningNote } from "../../scenario/settings/read-settings.ts";
import { runCommand } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { plural } from "../../ui/report/terminal/text.ts";
import { isOlder } from "../../util/versions.ts";
import { realOverrides } from "../request/real-option.ts";
import type { RequestFlags } from "../request/request-options.ts";

/** Only losses are confirmed, since other findings can have a different cause in every trial. */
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

interface Loss {
  /** The name of the bug or waiver, or of the violated check. */
  readonly reason: string;
  readonly trial: TrialSummary;
}

/** Replaces the warnings about the defaults of `--real`, since `--confirm` applies them to the model too. */
export function forConfirmation(
  flags: RequestFlags,
  sources: readonly ScenarioSource[],
): RequestFlags {
  const { overrides, implied, notes } = flags;
  const isChanged = sources.some(
    (source) => unusedReleaseNotes(parseText(source), overrides, implied).length > 0,
  );
  if (!isChanged) return { ...flags, implied: {} };
  const defaults = [
    implied.kafka === undefined ? [] : `Kafka ${implied.kafka} unless you pass --kafka`,
    implied.mode === undefined ? [] : "KRaft unless you pass --mode",
  ].flat();
  const warning = `with --confirm, both the model and real Kafka run ${defaults.join(", and ")}`;
  return { ...flags, implied: {}, notes: [...notes, warningNote("mode", warning)] };
}

export class Confirmation {
  readonly #losses = new Map<string, Loss>();

  add(trial: TrialSummary): void {
    for (const reason of reasonsOf(trial)) {
      if (!this.#losses.has(reason)) this.#losses.set(reason, { reason, trial });
    }
  }

  /** Runs the trials in sequence, printing each result as it arrives. */
  async run(
    runner: BatchRunner,
    { scenarios, overrides, kafka }: Origin,
    say: (lines: readonly string[]) => void,
  ): Promise<void> {
    const losses = [...this.#losses.values()];
    say(["", `Rerunning ${plural(losses.length, "cause")} of loss on real Kafka:`]);
    for (const { reason, trial } of losses.slice(0, MOST)) {
      const { scenario, seed } = trial;
      const source = scenarios.find(({ name }) => name === scenario)?.source;
      if (source === undefined) continue;
      const seeds = [{ seed, verify: false, known: false }];
      const batch = { scenario: 0, source, variant: null, overrides, seeds, ...kafka };
      const [real] = await runner.run(batch);
      // On a release with both control planes, the scenario could name the other one.
      const implied = isOlder(kafka.real, "4.0") ? ["fit=real"] : ["fit=real", "mode=kraft"];
      const own = overrides.filter(({ key, value }) => !implied.includes(`${key}=${value}`));
      const command = runCommand({
        scenario: source.argument,
        seed,
        variant: null,
        overrides: [...own, ...realOverrides(kafka)],
      });
      say([field(reason, verdictOn(reason, real)), `  ${command}`]);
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

function verdictOn(reason: string, real: TrialSummary | undefined): string {
  if (real === undefined) return "not run";
  const reasons = reasonsOf(real);
  if (reasons.includes(reason)) return "confirmed: real Kafka lost records for the same reason";
  if (reasons.length > 0)
    return `confirmed: real Kafka lost records too, but for another reason: ${[...new Set(reasons)].join(", ")}`;
  return real.verdict === "unknown"
    ? `inconclusive on real Kafka: ${real.why}`
    : "not reproduced on real Kafka";
}

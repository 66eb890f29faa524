/**
 * `trial campaign --confirm`: what the model lost, tried on Kafka's own code. For each reason the first
 * trial that lost something runs again there, with the same cluster, load and faults.
 */
import type { ScenarioSource } from "../campaign/library.ts";
import type { BatchRunner, TrialSummary } from "../campaign/task.ts";
import type { Override } from "../scenario/overrides.ts";
import { runCommand } from "../ui/report/terminal/commands.ts";
import { field } from "../ui/report/terminal/fields.ts";
import { plural } from "../ui/report/terminal/text.ts";

/** Checks that say that records are gone: other findings may have as many reasons as trials. */
const LOSSES = ["NoAcknowledgedWriteLost", "lost-write", "unseen"];
/** What `--real` brings along. */
const IMPLIED = ["mode=kraft", "kraft.version=0"];
/** Each takes as long as hundreds of the model's. */
const MOST = 5;

/** Where the trials came from. */
interface Origin {
  readonly scenarios: readonly { readonly name: string; readonly source: ScenarioSource }[];
  readonly overrides: readonly Override[];
  /** The release of Kafka that they are tried on. */
  readonly code: string;
}

interface Loss {
  /** The clause that excuses it, or the check that does not. */
  readonly reason: string;
  readonly trial: TrialSummary;
}

export class Confirmation {
  readonly #losses = new Map<string, Loss>();

  add(trial: TrialSummary): void {
    for (const reason of reasonsOf(trial)) {
      if (!this.#losses.has(reason)) this.#losses.set(reason, { reason, trial });
    }
  }

  /** Runs what is to be confirmed, one after the other, and tells each as it is known. */
  async run(
    runner: BatchRunner,
    { scenarios, overrides, code }: Origin,
    say: (lines: readonly string[]) => void,
  ): Promise<void> {
    const losses = [...this.#losses.values()];
    say(["", `${plural(losses.length, "reason")} for losses in the model, on Kafka's own code:`]);
    for (const { reason, trial } of losses.slice(0, MOST)) {
      const { scenario, seed } = trial;
      const source = scenarios.find(({ name }) => name === scenario)?.source;
      if (source === undefined) continue;
      const seeds = [{ seed, verify: false, known: false }];
      const batch = { scenario: 0, source, variant: null, overrides, seeds, real: code };
      const [real] = await runner.run(batch);
      const own = overrides.filter(({ key, value }) => !IMPLIED.includes(`${key}=${value}`));
      const command = runCommand({
        scenario: source.argument,
        seed,
        variant: null,
        overrides: [...own, { key: "real", value: "" }],
      });
      say([field(reason, verdictOn(reason, real)), `  ${command}`]);
    }
    const left = losses.length - MOST;
    if (left > 0) say([field("", `${plural(left, "other reason")}, not tried`)]);
  }
}

function reasonsOf({ violations, outside }: TrialSummary): string[] {
  const lost = (check: string) => LOSSES.includes(check);
  return [
    ...violations.filter(({ check }) => lost(check)).map(({ check }) => check),
    ...outside.filter(({ check }) => lost(check)).map(({ clause }) => clause),
  ];
}

function verdictOn(reason: string, real: TrialSummary | undefined): string {
  if (real === undefined) return "not run";
  const reasons = reasonsOf(real);
  if (reasons.includes(reason)) return "lost there, too, for the same reason";
  if (reasons.length > 0)
    return `lost there for another reason, ${[...new Set(reasons)].join(", ")}`;
  return real.verdict === "unknown" ? `unknown there: ${real.why}` : "not lost there";
}

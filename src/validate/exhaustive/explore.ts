/** The exhaustive search, for tests. */
import { noteBlocking } from "../../api/blocked-worker.ts";
import type { Extension } from "../../campaign/extension.ts";
import { Store } from "../../campaign/files/store.ts";
import { findScenario } from "../../campaign/library.ts";
import { parseDuration } from "../../sim/index.ts";
import { type Variant, validateVariant } from "../../trial/variant/variant.ts";
import { suggestion } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { type Answer, DAMAGES, type Damage } from "./answer.ts";
import { type AnyAnswer, BUDGET_ENDED, Exploration } from "./exploration.ts";

/** The options of `explore`. Each has the meaning of the flag of `trial explore` with the same name. */
export interface ExploreOptions {
  /** A shipped scenario's name or the path of a scenario, whose cluster and settings are searched. */
  readonly scenario?: string;
  /** A Kafka release such as `"4.4"`. */
  readonly kafka?: string;
  /** Scenario fields and Kafka settings to override. */
  readonly set?: { readonly [key: string]: string | number | boolean };
  /** Your change to Kafka, as a value or the path of its file. */
  readonly variant?: Variant | string;
  /** The most faults in a sequence. The default is 3 for a partition, and depends on the size of a quorum. */
  readonly faults?: number;
  /** The real time after which the search stops, such as `"60s"`. */
  readonly budget?: string;
  /** The faults that destroy data, and that the settings must survive too. */
  readonly also?: readonly Exclude<Damage, "none">[];
  /** The folder whose `store` gets the failure files. The default is the working directory. */
  readonly cwd?: string;
}

/** What `explore` returns. */
export interface ExploreResult {
  /** The worst verdict of the answers. */
  readonly verdict: Answer["verdict"];
  /** One for each searched quorum, and for each topic and producer whose settings differ, worst first. */
  readonly answers: readonly AnyAnswer[];
}

const OPTIONS = ["scenario", "kafka", "set", "variant", "faults", "budget", "also", "cwd"];

export function exploreWith(
  options: ExploreOptions,
  extensions: readonly Extension[],
): ExploreResult {
  const {
    scenario,
    kafka,
    set = {},
    variant = null,
    faults = null,
    also = [],
    cwd = process.cwd(),
  } = options;
  validate(options);
  const budgetMs =
    options.budget === undefined ? null : (parseDuration(options.budget) as number) / 1000;
  const deadline = Date.now() + (budgetMs ?? Number.POSITIVE_INFINITY);
  const settings = Object.entries({ ...(kafka !== undefined && { kafka }), ...set });
  const exploration = new Exploration({
    source: scenario === undefined ? null : findScenario(scenario, cwd),
    overrides: settings.map(([key, value]) => ({ key, value: String(value) })),
    variant,
    faults,
    hasBudget: budgetMs !== null,
    also,
    extensions,
    store: new Store(cwd),
  });
  for (const _ of exploration.run()) {
    noteBlocking();
    if (Date.now() > deadline) break;
  }
  const answers = exploration.answers(BUDGET_ENDED);
  return { verdict: (answers[0] as AnyAnswer).verdict, answers };
}

/** A misspelled option must not produce a passing test. */
function validate(options: ExploreOptions): void {
  const { variant, budget, also = [] } = options;
  const stranger = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (stranger !== undefined)
    throw new UsageError(`no option "${stranger}".${suggestion(stranger, OPTIONS)}`);
  if (variant !== undefined && typeof variant !== "string") validateVariant(variant);
  if (budget !== undefined && !parseDuration(String(budget))) {
    throw new UsageError(`budget: expected a duration such as 60s or 10m, found ${budget}`);
  }
  const damages: readonly string[] = DAMAGES.slice(1);
  if (!Array.isArray(also) || also.some((damage) => !damages.includes(damage))) {
    throw new UsageError(`also: expected a list of ${damages.join(" and ")}, found ${also}`);
  }
}

/** The exhaustive search, for tests. */

import * as z from "zod";
import type { Extension } from "../../campaign/extension.ts";
import { Store } from "../../campaign/files/store.ts";
import { findScenario } from "../../campaign/library.ts";
import { readSettingsFiles } from "../../campaign/settings-files.ts";
import { decideSearch, type SearchDecision } from "../../explore/decision.ts";
import type { Damage } from "../../explore/engine/answer.ts";
import { listPhrase } from "../../explore/engine/answer-text.ts";
import { MOST_FAULTS } from "../../explore/engine/inquiry.ts";
import { ALSO_WORDS } from "../../explore/partition/read-premise.ts";
import type { Premise } from "../../explore/partition/rules/premise.ts";
import type { AnyAnswer } from "../../explore/plan.ts";
import { Explorations } from "../../explore/readings.ts";
import { parseDuration } from "../../sim/index.ts";
import type { PartitionProperty } from "../../trial/steps/checks/snapshot.ts";
import { type Variant, validateVariant } from "../../trial/variant/variant.ts";
import { suggestion } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { noteBlocking } from "../blocked-worker.ts";
import { sampleVariant } from "./variant-sample.ts";

/** The options of `explore`. Each has the meaning of the flag of `trial explore` with the same name. */
export interface ExploreOptions {
  /** A shipped scenario's name or the path of a scenario, whose cluster and settings are searched. */
  readonly scenario?: string;
  /** Settings files, or folders to search for them. */
  readonly config?: string | readonly string[];
  /** A Kafka release such as `"4.4"`. */
  readonly kafka?: string;
  /** Scenario fields and Kafka settings to override. */
  readonly set?: { readonly [key: string]: string | number | boolean };
  /** Your change to Kafka, as a value or the path of its file. */
  readonly variant?: Variant | string;
  /**
   * The most faults in a sequence, all of which a pass covers. By default, a pass for a partition covers 2,
   * or 1 with more than three replicas or with reassignments. For a quorum, it depends on the size.
   */
  readonly faults?: number;
  /** The real time after which the search stops, such as `"60s"`. */
  readonly budget?: string;
  /** The further faults that the settings must survive. */
  readonly also?: readonly (Exclude<Damage, "none"> | Premise["added"][number])[];
  /** The only kinds of fault to search, such as `["kill", "stop"]`. */
  readonly only?: readonly string[];
  /** The most faults of a kind in one sequence, such as `{ "power-off": 1 }`. */
  readonly atMost?: { readonly [fault: string]: number };
  /** The harms to search for, such as `["loss"]`, or the known bugs that must make the verdict `violated`. */
  readonly failOn?: readonly string[];
  /** True if the harm of Kafka's known bugs does not count, even if `failOn` names it. */
  readonly allowKnownBugs?: boolean;
  /** With `failOn: ["unavailable"]` or a variant, the most brokers that stay down. The default is 1. */
  readonly down?: number;
  /** Your claim: a function, the path of its file, or the name of a check such as `"EnoughCopies"`. */
  readonly property?: PartitionProperty | string;
  /** The folder whose `store` gets the failure files. The default is the working directory. */
  readonly cwd?: string;
}

/** What `explore` returns. */
export interface ExploreResult extends SearchDecision {
  /** One for each searched quorum, and for each topic and producer whose settings differ, worst first. */
  readonly answers: readonly AnyAnswer[];
}

/** Each description says what the option expects. A variant has its own validation. */
const OPTIONS: { readonly [Name in keyof ExploreOptions]-?: z.ZodType } = {
  scenario: z.string().describe("a name or a path"),
  config: z.union([z.string(), z.array(z.string())]).describe("a path or a list of paths"),
  kafka: z.union([z.string(), z.number()]).describe('a release such as "4.4"'),
  set: z.looseObject({}).nullable().describe("an object of settings"),
  variant: z.unknown(),
  faults: z
    .int()
    .min(0)
    .max(MOST_FAULTS)
    .nullable()
    .describe(`a whole number from 0 to ${MOST_FAULTS}`),
  budget: z.coerce.string().refine(parseDuration).describe("a duration such as 60s or 10m"),
  also: z.array(z.enum(ALSO_WORDS)).describe(`a list of ${listPhrase(ALSO_WORDS)}`),
  only: z.array(z.string()).min(1).describe('a list such as ["kill"]'),
  atMost: z.record(z.string(), z.int()).describe('an object such as { "power-off": 1 }'),
  failOn: z.array(z.string()).describe('a list such as ["loss"]'),
  allowKnownBugs: z.boolean().describe("true or false"),
  down: z.int().min(0).describe("a whole number"),
  property: z
    .union([z.string(), z.function()])
    .describe("a function, a path or the name of a check"),
  cwd: z.string().describe("a path"),
};

/** `hasTrials` is false for a test of the search itself, whose gaps the ordinary trials would hide. */
export function exploreWith(
  options: ExploreOptions,
  extensions: readonly Extension[],
  hasTrials: boolean = true,
): ExploreResult {
  validate(options);
  const {
    scenario,
    kafka,
    set,
    variant = null,
    faults = null,
    budget,
    also = [],
    cwd = process.cwd(),
  } = options;
  const settings = Object.entries({ ...(kafka !== undefined && { kafka }), ...set });
  const flags = settings.map(([key, value]) => ({ key, value: String(value) }));
  const { overrides, notes, ambiguity } = readSettingsFiles(
    { config: [options.config ?? []].flat(), cwd, flags, hasScenario: scenario !== undefined },
    extensions,
  );
  const request = {
    source: scenario === undefined ? null : findScenario(scenario, cwd),
    overrides,
    notes,
    variant,
    faults,
    budgetMs: budget === undefined ? null : (parseDuration(budget) as number) / 1000,
    also,
    only: options.only,
    atMost: Object.entries(options.atMost ?? {}).map(([word, most]) => `${word}=${most}`),
    failOn: options.failOn ?? [],
    allowKnownBugs: options.allowKnownBugs,
    down: options.down,
    property: options.property,
    sampler: sampleVariant,
    hasTrials,
    extensions,
    store: new Store(cwd),
  };
  const exploration = new Explorations(request, ambiguity);
  for (const _ of exploration.run()) noteBlocking();
  const answers = exploration.answers();
  return { ...decideSearch(answers), answers };
}

/** A misspelled option must not produce a passing test. */
function validate(options: ExploreOptions): void {
  const names = Object.keys(OPTIONS);
  for (const [name, value] of Object.entries(options)) {
    if (!names.includes(name))
      throw new UsageError(`no option "${name}".${suggestion(name, names)}`);
    const schema = OPTIONS[name as keyof ExploreOptions];
    if (value !== undefined && !schema.safeParse(value).success)
      throw new UsageError(`${name}: expected ${schema.description}, found ${value}`);
  }
  const { variant } = options;
  if (variant !== undefined && typeof variant !== "string") validateVariant(variant);
}

/** Learns a generated service's effects and steps, and runs its crash table as a campaign would. */
import { resolve } from "node:path";
import { runTrial } from "../../../entries/trials.ts";
import { probeFully } from "../../../extensions/services/scenarios/application-probe.ts";
import { SMALL_CLUSTER } from "../../../extensions/services/testing/small-cluster.ts";
import { type Crash, crashesOf } from "../../../src/scenario/applications/crashes.ts";
import { learnedComparison } from "../../../src/scenario/applications/effects-schema.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { type Choices, defectsOf, isUndecidable } from "./choices.ts";

/** It is relative to the repository, because the benchmark runs this file from a bundle. */
export const FOLDER = "lab/services/generated";

export interface Verdict {
  readonly status: "passed" | "violated" | "inconclusive";
  readonly trials: number;
  readonly reason: string;
}

function scenarioOf(choices: Choices): object {
  const folder = resolve(FOLDER);
  const isLedger = "store" in choices;
  const module = `${folder}/${isLedger ? "ledger.cjs" : "service.cjs"}`;
  const count = isLedger ? 1 : choices.instances;
  const database = isLedger ? { postgres: "latest", init: [`${folder}/ledger.sql`] } : { redis: 7 };
  const env = { CHOICES: JSON.stringify(choices) };
  const hasRefunds = !isLedger && choices.errors === "ignore-for-refunds";
  const type = hasRefunds ? "{{any sale sale sale refund}}" : "sale";
  const outputs =
    choices.output === "topic-record"
      ? ["approved", "declined", "deferred", "escalated"]
      : ["results"];
  // The accounts are in different partitions, so a fault can change the order of the inputs.
  const producers = ["ann", "dan"].map((account) => ({
    topics: ["orders"],
    rate: 2,
    key: account,
    value: { id: "{{id}}", account, version: "{{number}}", type },
  }));
  return {
    name: "generated",
    description: "A generated service",
    duration: "4s",
    cluster: SMALL_CLUSTER,
    apps: [{ name: "shop", module, count, env, idle: "25s", restart: "2m" }],
    services: [{ ...database, engine: "embedded" }],
    topics: [{ name: "orders", partitions: 2 }, ...outputs.map((name) => ({ name }))],
    http: {
      answers: { "GET http://partner/rate": "200 7", "ANY http://partner/*": { body: "{{id}}" } },
    },
    producers,
  };
}

/** The only declaration is for a count of attempts that also has a value without faults. */
export function declarationOf(choices: Choices): { readonly ignore?: readonly string[] } {
  return "bookkeeping" in choices && choices.bookkeeping ? { ignore: ["Redis attempts"] } : {};
}

/** The statuses that are right for a service. */
export function rightStatuses(choices: Choices): Verdict["status"][] {
  if (defectsOf(choices).length === 0) return ["passed"];
  return isUndecidable(choices) ? ["violated", "inconclusive"] : ["violated"];
}

export interface Selection {
  /** Chooses the crashes to run, and their order. */
  readonly select?: (crashes: Crash[]) => Crash[];
  readonly stopsAtDoubt?: boolean;
}

/** Stops at the first violation. */
export function verdictOf(
  choices: Choices,
  { select = (all) => all, stopsAtDoubt = false }: Selection = {},
): Verdict {
  const written = parseScenarioFile(JSON.stringify(scenarioOf(choices)), "generated.yaml");
  const { problem, lesson, steps } = probeFully(written);
  if (problem !== null || lesson === null || lesson.problems.length > 0)
    return { status: "inconclusive", trials: 0, reason: problem?.message ?? `${lesson?.problems}` };
  const effects = { ...lesson.rules, steps: [...steps] };
  const compare = learnedComparison(declarationOf(choices));
  const file = { ...written, value: { ...written.value, effects, compare } };
  const shared = { knownTwins: new Map() };
  const crashes = select(crashesOf({ effects }));
  const doubts: string[] = [];
  for (const [i, { seed }] of crashes.entries()) {
    const { status, violations, why } = runTrial({
      scenario: resolveScenario(file, seed),
      seed,
      ...shared,
    });
    if (status === "violated")
      return {
        status,
        trials: i + 1,
        reason: `${seed}: ${violations[0]?.check}: ${violations[0]?.observed}`,
      };
    if (status === "inconclusive" && stopsAtDoubt)
      return { status, trials: i + 1, reason: `${seed}: ${why}` };
    if (status === "inconclusive") doubts.push(`${seed}: ${why}`);
  }
  return {
    status: doubts.length > 0 ? "inconclusive" : "passed",
    trials: crashes.length,
    reason: doubts[0] ?? "",
  };
}

/** Stores the counterexamples of properties. */

import { createHash } from "node:crypto";
import { dirname } from "node:path";
import { failureFile, formatFailureFile } from "../../analysis/replay/failure-file.ts";
import { withPropertyFailure } from "../../analysis/replay/property-failure.ts";
import { withTestedConditions } from "../../analysis/replay/untested-file.ts";
import { withDecision } from "../../analysis/summary/decided-summary.ts";
import { inBriefForm } from "../../analysis/summary/row.ts";
import {
  BRIEF_STORY_EVENTS,
  formatSummary,
  type Summary,
  storyRow,
  summarize,
} from "../../analysis/summary/summary.ts";
import { joinPath } from "../../campaign/files/paths.ts";
import { propertyText } from "../../campaign/files/property-file.ts";
import { Store } from "../../campaign/files/store.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { TOOL } from "../../campaign/version.ts";
import type { PropertyFailure } from "../../trial/failure/property.ts";
import { unmetDemands } from "../../trial/failure/requirements.ts";
import { decide } from "../../trial/gate/decide.ts";
import { failedDemand } from "../../trial/gate/question.ts";
import type { TrialResult } from "../../trial/result.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { inlineVariantLines } from "../test-options.ts";
import { type GeneratedTrial, SCENARIO_NAME } from "./generated-scenario.ts";
import { type AllowedBugs, blameBugs } from "./known-bugs.ts";
import { ownPartLines } from "./own-parts.ts";
import type { TrialPropertyOptions } from "./property-options.ts";
import { brokenConditions } from "./scenario/file-conditions.ts";

const WITHOUT_PROPERTY = "This runs without the property, so it does not report the failure.";

/** Reserves a folder for the first failure of a search. Each smaller one replaces it there. */
export function folderFor(scenario: string, failure: string, cwd = process.cwd()): string {
  const name = createHash("sha256").update(failure).digest("hex").slice(0, 8);
  return new Store(cwd).reserveFolder(scenario, name);
}

export type FailedCode = Parameters<typeof propertyText>[0];

interface Counterexample {
  readonly generated: GeneratedTrial;
  readonly text: string;
  readonly result: TrialResult;
  readonly code: FailedCode | undefined;
  /** The known bugs of Kafka that are the only reason for the failure. */
  readonly knownBugs: readonly string[] | undefined;
}

interface Saved {
  /** The summary, with the commands that repeat the trial. */
  readonly report: string;
  /** The path of the failure file, or null if there is none. */
  readonly file: string | null;
}

export function saveCounterexample(
  folder: string,
  { generated, text, result, code, knownBugs }: Counterexample,
  property: PropertyFailure | null,
  options: Pick<TrialPropertyOptions, "cwd" | "real" | "allowKnownBugs">,
): Saved {
  const { cwd = process.cwd(), real, allowKnownBugs } = options;
  const summary = summaryOf(result, property, knownBugs, allowKnownBugs);
  const parts = ownPartLines(generated);
  const hints = inlineVariantLines(result);
  // A file cannot hold functions, and would replay another trial without them.
  if (parts.length + hints.length > 0) {
    const rows = [
      { label: "Your code", lines: parts },
      { label: "Fingerprint", lines: [result.fingerprint] },
      {
        label: "Reproduce",
        lines: ["Rerun this property with the seed that fast-check reports", ...hints],
      },
    ];
    return { report: formatSummary({ ...summary, rows: [...summary.rows, ...rows] }), file: null };
  }
  const store = new Store(cwd);
  const failOn = brokenConditions(result, allowKnownBugs).flatMap((unmet) => unmet.condition ?? []);
  const recorded = withTestedConditions(failureFile(result, TOOL, [], undefined, failOn), result);
  const file = store.writeCounterexample(
    SCENARIO_NAME,
    folder,
    text,
    formatFailureFile({ ...recorded, ...(property && { property }), generated }),
    code && propertyText(code),
  );
  if (file === null) {
    const report = `${formatSummary(summary)}\nThe counterexample could not be saved: ${store.problem}`;
    return { report, file };
  }
  const run = [
    `${TRIAL_COMMAND} run ${shellWord(joinPath(dirname(file), "scenario.yaml"))} --seed ${shellWord(result.seed)}`,
    result.variant === null ? [] : `--variant ${shellWord(result.variant)}`,
    real === true ? `--real --kafka ${result.scenario.kafka}` : [],
    typeof real === "string" ? `--real ${shellWord(real)} --kafka ${result.scenario.kafka}` : [],
    result.zookeeper === undefined ? [] : `--zookeeper ${result.zookeeper}`,
    result.jvmStart === "cold" ? "--cold" : [],
    real && result.scenario.cluster.controllers === undefined ? "--mode zookeeper" : [],
    `--fingerprint ${result.fingerprint}`,
  ]
    .flat()
    .join(" ");
  const needsModel = result.variant !== null || result.plan.faults.some((one) => one.isPermanent);
  const canConfirm = !real && !needsModel && summary.status !== "inconclusive";
  const commands = [
    { label: "Replay", lines: [`${TRIAL_COMMAND} replay ${shellWord(file)}`] },
    canConfirm
      ? { label: "Real Kafka", lines: [`${TRIAL_COMMAND} replay ${shellWord(file)} --confirm`] }
      : { label: "View", lines: [`${TRIAL_COMMAND} view ${shellWord(file)}`] },
    property === null
      ? { label: "Reproduce", lines: [run] }
      : { label: "Trial only", lines: [run, WITHOUT_PROPERTY] },
  ];
  return { report: formatSummary({ ...summary, rows: [...summary.rows, ...commands] }), file };
}

export function summaryOf(
  result: TrialResult,
  property: PropertyFailure | null,
  knownBugs?: readonly string[],
  allowed?: AllowedBugs,
): Summary {
  const failOn = brokenConditions(result, allowed).flatMap((unmet) => unmet.condition ?? []);
  const whole = summarize(result, false, { failOn, property: property ?? undefined });
  const isOfLoss = result.outcome.lost > 0 && property?.harm !== "outage";
  const rows = whole.rows
    // The headline is enough for outages that merely accompany a loss.
    .filter(({ isContext, role }) => !isContext && (role !== "outage" || !isOfLoss))
    .map((row) =>
      row.role === "story" ? storyRow(result, BRIEF_STORY_EVENTS, row.narrative) : row,
    )
    .map(inBriefForm);
  if (property === null) {
    const requirements = unmetDemands({ failOn }, result).map(failedDemand);
    const plain = { ...whole, rows };
    if (requirements.length === 0) return plain;
    return withDecision(plain, decide({ status: result.status, requirements }));
  }
  const summary = withPropertyFailure({ ...whole, rows }, property, "live");
  if (knownBugs === undefined) return summary;
  return {
    ...summary,
    headline: `the property failed ${blameBugs(knownBugs)}. ${property.message}`,
  };
}

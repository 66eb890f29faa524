/** Warns where a property tests something other than what it appears to say. */

import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import { coordinatorsOf } from "../../scenario/random/dense.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { FOLLOWED } from "../../scenario/settings/names/spelling.ts";
import { formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import type { TrialResult } from "../../trial/result.ts";
import { expiringSessions } from "../../trial/settle/blocking-settings.ts";
import { kindOf } from "./fault-fields.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { originOf, writtenNames } from "./origins.ts";
import { FAULT_WINDOW } from "./pace.ts";
import { watchDurations, watchKafkaParts } from "./predicate-reads.ts";
import { printOnce, type Warning } from "./print-warning.ts";
import { unmetBySetting } from "./unused-settings.ts";
import { unappliedSettings } from "./warnings.ts";
import { clientSettingsOf } from "./workloads.ts";

/** Prints each warning of one property once. */
export class PropertyWarnings {
  readonly #subjects = new Set<string>();
  #isSilent = false;

  print(warning: Warning): void {
    if (!this.#isSilent) printOnce(this.#subjects, warning);
  }

  silently(action: () => void): void {
    this.#isSilent = true;
    try {
      action();
    } finally {
      this.#isSilent = false;
    }
  }

  /** Warns of the inputs that took effect only in part. */
  review(trial: GeneratedTrial, scenario: Scenario): void {
    for (const find of [
      replacedParts,
      shortenedFaults,
      missingLayer,
      missedClients,
      changedSettings,
      clashingTimeouts,
    ]) {
      for (const warning of find(trial, scenario)) this.print(warning);
    }
  }

  /** Returns an equal result that warns of reading a duration under shortened timeouts, or an empty part. */
  watch(result: TrialResult): TrialResult {
    const { timeouts, cluster } = result.scenario;
    if (cluster.brokers === 0)
      return watchKafkaParts(result, (name) =>
        this.print([
          name,
          `The predicate reads ${name}, which describes Kafka's clients and is empty without brokers. For ZooKeeper's clients, read znodes.`,
        ]),
      );
    if (timeouts === "default" || this.#subjects.has("durations")) return result;
    return watchDurations(result, (name) =>
      this.print([
        "durations",
        `The predicate reads ${name}, but its trials run with shortened timeouts (timeouts: ${timeouts}), so they recover sooner than Kafka does by default. For a claim about time, use clusters({ timeouts: "default" }).`,
      ]),
    );
  }
}

function* replacedParts(
  { cluster, workload }: GeneratedTrial,
  scenario: Scenario,
): Iterable<Warning> {
  for (const field of ["kafka", "timeouts", "cluster", "topics"].filter((one) => one in workload)) {
    yield [field, `The workload's field ${field} replaces the value from the part cluster.`];
  }
  const mode = scenario.cluster.controllers === undefined ? "zookeeper" : "kraft";
  if ((cluster.mode ?? mode) !== mode) {
    yield [
      "mode",
      `The cluster's mode is ${cluster.mode}, but Kafka ${cluster.kafka} runs with ${mode}.`,
    ];
  }
}

function* shortenedFaults(
  { faults }: GeneratedTrial,
  { duration, timeouts }: Scenario,
): Iterable<Warning> {
  const timeOf = (text = "0s"): Micros => parseDuration(text) ?? 0;
  const load = timeOf(duration);
  const limit = `all faults end with the load, after ${duration}. Raise the workload's duration.`;
  const usual = scaleOf(timeouts) * FAULT_WINDOW;
  for (const fault of faults) {
    const origin = originOf(fault);
    if (origin === undefined) {
      if (timeOf(fault.at) >= load || timeOf(fault.at) + timeOf(fault.for) <= load) continue;
      yield ["for", `A ${kindOf(fault)} fault should last ${fault.for}, but ${limit}`];
    } else if (origin.maxDuration !== undefined) {
      if (origin.maxDuration <= load) continue;
      yield ["maxDuration", `maxDuration is ${formatDuration(origin.maxDuration)}, but ${limit}`];
    } else if (timeouts !== "fast" && load < usual) {
      yield [
        "load",
        `With timeouts: ${timeouts}, faults need up to ${formatDuration(usual)}, but ${limit}`,
      ];
    }
  }
}

function clashingTimeouts(_trial: GeneratedTrial, scenario: Scenario): Warning[] {
  return expiringSessions(scenario).map((text) => [
    text,
    `With timeouts: ${scenario.timeouts}, ${text}.`,
  ]);
}

function* missingLayer({ faults }: GeneratedTrial, scenario: Scenario): Iterable<Warning> {
  const isWanted = faults.some((fault) => originOf(fault)?.dense === "coordinators");
  if (!isWanted || coordinatorsOf(scenario).length > 0) return;
  yield [
    "dense",
    'dense: "coordinators" targets a partition instead, because the workload has no group and no transactions.',
  ];
}

/** A name that several kinds of nodes share reaches only one of them. */
function* missedClients(
  { settings }: GeneratedTrial,
  { producers, consumers, transfers }: Scenario,
): Iterable<Warning> {
  const sections = [
    ["producers", FOLLOWED.producer, producers],
    ["transfers", FOLLOWED.producer, transfers === undefined ? [] : [transfers]],
    ["consumers", FOLLOWED.consumer, consumers],
  ] as const;
  for (const name of writtenNames(settings)) {
    const missed = sections
      .filter(([, names]) => names.includes(name))
      .filter(([, , entries]) =>
        entries.some(({ count, config }) => count > 0 && !(name in config)),
      )
      .map(([section]) => section);
    if (missed.length === 0) continue;
    yield [
      name,
      `The setting ${name} does not reach the ${missed.join(" or ")}. To change theirs, put it in their config in the workload.`,
    ];
  }
}

function* changedSettings(trial: GeneratedTrial, scenario: Scenario): Iterable<Warning> {
  const written = [
    // For these requirements, it is enough that some of the trials meet them.
    ...writtenNames(trial.settings).filter((name) => unmetBySetting(name, trial) === null),
    ...clientSettingsOf(trial.workload).map(([name]) => name),
  ];
  yield* unappliedSettings(written, scenario);
}

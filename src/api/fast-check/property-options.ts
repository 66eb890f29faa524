/** The arguments of `trialProperty`, apart from its generators. */

import type { Extension } from "../../campaign/extension.ts";
import type { ScenarioSource } from "../../campaign/library.ts";
import type { TrialRequest } from "../../campaign/trial-request.ts";
import type { OwnCheck } from "../../trial/own-parts.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import type { Variant } from "../../trial/variant/variant.ts";
import { checkAnyVariant } from "../test-options.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { checkAllowedBugs } from "./known-bugs.ts";
import { checkOptions } from "./options.ts";
import type { TrialStatistics } from "./statistics.ts";

/** Fails by throwing or by returning false. It must be synchronous. */
// biome-ignore lint/suspicious/noConfusingVoidType: assertion functions such as `expect` return void.
export type TrialPredicate = (result: TrialResult, trial: GeneratedTrial) => boolean | void;

/** The options of `trialProperty`. */
export interface TrialPropertyOptions {
  /** Run on real Kafka instead of the model: true for each cluster's release, or a folder of jars. */
  readonly real?: boolean | string;
  /** With `real`: the release of the ZooKeeper servers, such as `"3.9.3"`. */
  readonly zookeeper?: string;
  /** Run the workload on a real client library, such as `"franz-go@1.22.4"`, or on the driver at a path. */
  readonly clients?: string;
  /** Your change to Kafka, as a value or the path of its file, or the name of a bug to plant in the model. */
  readonly variant?: Variant | string;
  /** Accept trials in which no fault fired. By default they fail, because they test nothing. */
  readonly allowNoFaults?: boolean;
  /** Accept written faults that never fire, and operator actions that Kafka always rejects. */
  readonly allowMisses?: boolean;
  /**
   * Let a run pass if known bugs of Kafka are its only failure: true for all of them, or a list of names.
   * With a variant, Kafka itself must fail on that run because of the same bugs.
   */
  readonly allowKnownBugs?: boolean | readonly string[];
  /** Also reject a setting that Kafka would have no use for in any of the trials. */
  readonly failOnUnused?: boolean;
  /**
   * Your own checks on the observations of each trial. They fail by calling `fail`, throwing or returning
   * false.
   */
  readonly invariants?: readonly OwnCheck[];
  /** Receives what the passing runs exercised. */
  readonly statistics?: TrialStatistics;
  /** The folder in which `store/` is created for counterexamples. Defaults to the working directory. */
  readonly cwd?: string;
}

/** What the entry file passes in. */
export interface PropertyHost {
  readonly extensions: readonly Extension[];
  /** Reads the settings files, and what the options imply, as `trial run` does. */
  readRequest(
    source: ScenarioSource,
    config: readonly string[],
    options: TrialPropertyOptions,
  ): Pick<TrialRequest, "overrides" | "notes">;
  /** Returns the backend for a release or a folder of jars. */
  realKafkaFor(
    kafka: string | { readonly folder: string },
    zookeeper: string | undefined,
  ): Pick<TrialOptions, "cluster" | "startDate">;
}

export function checkPropertyOptions(options: TrialPropertyOptions): void {
  const types = {
    real: ["boolean", "string"],
    zookeeper: ["string"],
    clients: ["string"],
    variant: ["string", "object"],
    allowNoFaults: ["boolean"],
    allowMisses: ["boolean"],
    allowKnownBugs: ["boolean", "object"],
    failOnUnused: ["boolean"],
    invariants: ["object"],
    statistics: ["object"],
    cwd: ["string"],
  };
  checkOptions("trialProperty option", options, Object.keys(types));
  for (const [name, expected] of Object.entries(types)) {
    const value = options[name as keyof typeof types];
    if (value === undefined || (expected.includes(typeof value) && value !== "")) continue;
    throw new TypeError(
      `${name}: expected type ${expected.join(" or ")}, not ${JSON.stringify(value)}`,
    );
  }
  checkAllowedBugs(options.allowKnownBugs);
  checkAnyVariant(options.variant);
  if (options.zookeeper !== undefined && !options.real)
    throw new RangeError("zookeeper: needs real");
  if (options.real && options.variant !== undefined) {
    throw new RangeError("variant: changes the model, so it cannot be combined with real");
  }
}

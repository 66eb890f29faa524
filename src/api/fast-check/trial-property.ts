/** Turns generated scenarios and a predicate into a fast-check property. */

import * as fc from "fast-check";
import { missingExtension } from "../../campaign/extension.ts";
import { VARIANT_FILES } from "../../campaign/variants/variant-files.ts";
import { keepingUserStack } from "../user-stack.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import {
  checkPropertyOptions,
  type PropertyHost,
  type TrialPredicate,
  type TrialPropertyOptions,
} from "./property-options.ts";
import { PropertySearch } from "./property-search.ts";
import { readOwnScenario } from "./scenario/read-scenario.ts";
import { storedExampleOf } from "./stored-examples.ts";
import { type TrialArbitraries, Trials } from "./trials.ts";
import type { Property } from "./versions.ts";

export type { TrialArbitraries, TrialPredicate, TrialPropertyOptions };

const MODEL_ONLY: PropertyHost = {
  extensions: [VARIANT_FILES],
  readRequest(_source, config, { clients }) {
    if (config.length > 0 || clients !== undefined) missingExtension("config or clients");
    return {};
  },
  realKafkaFor() {
    throw new RangeError('real: needs trialProperty from "kafka-trial/fast-check"');
  },
};

const SEARCHES = new WeakMap<object, PropertySearch>();

/** Creates a property that runs one trial for each generated case. */
export function trialProperty(
  arbitraries: TrialArbitraries,
  predicate: TrialPredicate,
  options: TrialPropertyOptions = {},
  host: PropertyHost = MODEL_ONLY,
): Property<[GeneratedTrial]> {
  checkPropertyOptions(options);
  if (typeof predicate !== "function")
    throw new TypeError("trialProperty: expected a predicate function");
  const own = readOwnScenario({ ...arbitraries }, options, host);
  const trials = new Trials(arbitraries, options, own);
  const search = new PropertySearch(trials, predicate, options, host);
  const property = fc.property(
    trials,
    keepingUserStack((trial: GeneratedTrial) => {
      const stored = storedExampleOf(trial);
      if (stored !== undefined) return search.testStored(trial, stored);
      const derivation = trials.derivationOf(trial);
      return derivation === undefined ? search.test(trial) : search.testSmaller(trial, derivation);
    }),
  );
  SEARCHES.set(property, search);
  return property;
}

/** Returns undefined unless the property came from `trialProperty`. */
export function searchOf(property: object): PropertySearch | undefined {
  return SEARCHES.get(property);
}

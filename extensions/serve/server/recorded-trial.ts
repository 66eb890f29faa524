/** Supplies a trial's external clients, either live or recorded in a failure file. */

import { wireCluster } from "../../../src/cluster/wire/wire-cluster.ts";
import type { OutsideInput } from "../../../src/trial/outside-clients.ts";
import type { FailureFile } from "../../../src/trial/replay/failure-file.ts";
import { recordedOptions } from "../../../src/trial/replay/recorded-options.ts";
import type { Trial, TrialOptions } from "../../../src/trial/trial.ts";
import { EXTENSIONS } from "../../../entries/extensions.ts";
import { decompress } from "../../runtime/compression.ts";
import { Outside, type OutsideListener } from "./outside.ts";
import { type CountingLimits, OutsideHistory } from "./outside-history.ts";

/** A served cluster runs until it is stopped, so the event limit does not apply. */
export const UNLIMITED = { maxEvents: Number.MAX_SAFE_INTEGER };

export function outsideClients(
  trial: Trial,
  listeners: OutsideListener,
  replayed: readonly OutsideInput[] = [],
  mostRecorded = Number.POSITIVE_INFINITY,
  limits?: CountingLimits,
): Outside {
  const { world, cluster, options } = trial;
  return new Outside({
    world,
    nodeOf: cluster.addresses.nodeOf,
    cluster: wireCluster(
      cluster,
      options.seed,
      {
        decompress,
        listener: (broker) => listeners.listener(broker),
      },
      trial.scenario.kafka,
    ),
    listener: listeners,
    history: new OutsideHistory(trial, limits),
    replayed,
    mostRecorded,
  });
}

const NOBODY: OutsideListener = {
  listener: () => ({ host: "", port: -1 }),
  send: () => {},
  close: () => {},
};

/** Builds the options that replay a failure file's trial exactly. */
export function recordedTrial(file: FailureFile): TrialOptions {
  const { inputs } = file;
  const outside = (trial: Trial) => outsideClients(trial, NOBODY, inputs);
  return {
    ...recordedOptions(file),
    extensions: EXTENSIONS,
    ...(inputs === undefined ? {} : { outside, limits: UNLIMITED }),
  };
}

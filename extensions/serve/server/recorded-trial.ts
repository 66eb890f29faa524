/** Supplies a trial's external clients, either live or recorded in a failure file. */

import type { FailureFile } from "../../../src/analysis/replay/failure-file.ts";
import { wireCluster } from "../../../src/cluster/wire/wire-cluster.ts";
import type { OutsideInput } from "../../../src/trial/outside-clients.ts";
import type { Trial, TrialOptions } from "../../../src/trial/trial.ts";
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

/** Returns the options that repeat the requests of a failure file's external clients, if it has any. */
export function recordedClients({ inputs }: FailureFile): Partial<TrialOptions> {
  if (inputs === undefined) return {};
  return { outside: (trial) => outsideClients(trial, NOBODY, inputs), limits: UNLIMITED };
}

/** Runs a trial on real Kafka. Only the cluster differs from a trial on the model. */

import { changesOf } from "../../src/cluster/backend.ts";
import { REALISTIC_DATE } from "../../src/sim/index.ts";
import type { TrialOptions } from "../../src/trial/trial.ts";
import { RealCluster } from "../real-kafka/cluster.ts";
import type { Installation } from "../real-kafka/install/installation.ts";
import { jvmStartOf } from "../real-kafka/nodes/kafka-jvm.ts";
import { installNow } from "./install/install-now.ts";

export interface RealOptions {
  /** Folder in which to keep the servers' files, or null to delete them after the trial. */
  readonly logs?: string | null;
  /** Runs the copy of those files, and reports its failure. */
  readonly attempt?: (copy: () => void) => void;
}

/** Returns the trial options that replace the model with real brokers. */
export function onRealKafka(
  installation: Installation,
  { logs = null, attempt }: RealOptions = {},
): Pick<TrialOptions, "cluster" | "startDate"> {
  const { assertions, jvmOptions } = installation.changes ?? {};
  const alike = { start: jvmStartOf(installation), changes: changesOf({ assertions, jvmOptions }) };
  const install = (release: string): Installation =>
    installNow({ install: release, isRequired: true, ...alike });
  return {
    // Kafka treats a timestamp of 0 as missing.
    startDate: REALISTIC_DATE,
    cluster: (world, scenario) => {
      return new RealCluster(world, scenario, { installation, install, logs, attempt });
    },
  };
}

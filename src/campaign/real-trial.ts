/** A trial of Kafka's own code: everything but the cluster is as in any other. */

import { RealCluster } from "../real-kafka/cluster.ts";
import type { Installation } from "../real-kafka/installation.ts";
import { START_DATE } from "../real-kafka/start-date.ts";
import type { TrialOptions } from "../trial/trial.ts";

export interface RealOptions {
  /** A folder in which the machines' files are kept; null: they go with the trial. */
  readonly logs?: string | null;
  /** Hears of what is done once for all trials to come. */
  readonly say?: (text: string) => void;
}

/** What makes a trial one of real brokers. */
export function onRealKafka(
  installation: Installation,
  { logs = null, say = () => {} }: RealOptions = {},
): Pick<TrialOptions, "cluster" | "startDate"> {
  return {
    startDate: START_DATE,
    cluster: (world, scenario) => {
      return new RealCluster(world, scenario, { installation, logs, say });
    },
  };
}

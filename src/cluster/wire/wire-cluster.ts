/** A trial's cluster as seen by clients that use the Kafka wire protocol. */
import { controllerName } from "../../observe/state/roles.ts";
import type { Cluster } from "../cluster.ts";
import { Credentials, type Surroundings, TopicIds } from "./index.ts";

const CONTROLLER_PORT = 9093;

/** `more` supplies the parts that depend on where the clients run. */
export function wireCluster(
  cluster: Cluster,
  seed: string,
  more: Pick<Surroundings, "decompress" | "listener">,
): Surroundings {
  return {
    clusterId: `kafka-trial-${seed}`,
    isKRaft: cluster.controllers.length > 0,
    transactionVersion: cluster.config["transaction.version"],
    hasEligibleLeaders: cluster.config["eligible.leader.replicas.enable"],
    topics: new TopicIds(),
    credentials: new Credentials(),
    controller: (id) => ({ host: controllerName(id), port: CONTROLLER_PORT }),
    ...more,
  };
}

/** A trial's cluster as seen by clients that use the Kafka wire protocol. */
import { brokerName, controllerName } from "../../observe/state/roles.ts";
import type { KafkaField } from "../../scenario/cluster/kafka-release.ts";
import type { Cluster } from "../cluster.ts";
import { Credentials, type Surroundings, TopicIds } from "./index.ts";

const CONTROLLER_PORT = 9093;

/** `more` supplies the parts that depend on where the clients run. */
export function wireCluster(
  cluster: Cluster,
  seed: string,
  more: Pick<Surroundings, "decompress" | "listener" | "records" | "messages">,
  kafka: KafkaField = "3.9",
): Surroundings {
  return {
    clusterId: `kafka-trial-${seed}`,
    isKRaft: cluster.controllers.length > 0,
    release: typeof kafka === "string" ? kafka : kafka.version,
    formattedBy: typeof kafka === "string" ? kafka : kafka.from,
    config: cluster.config,
    topics: new TopicIds(cluster.view),
    hasBroker: (id) => cluster.roles.node(brokerName(id)) !== null,
    credentials: new Credentials(),
    controller: (id) => ({ host: controllerName(id), port: CONTROLLER_PORT }),
    ...more,
  };
}

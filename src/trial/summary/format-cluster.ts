/** Describes a cluster's release and control plane. */
import { formatClients } from "../../scenario/format-clients.ts";
import { formatKafkaRelease } from "../../scenario/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { plural } from "../../util/numbers.ts";

export function formatControlPlane({
  zookeeper,
  controllers,
  voters,
}: Scenario["cluster"]): string {
  if (controllers !== undefined) {
    const all = plural(controllers, "controller");
    return voters === undefined ? all : `${all} (${plural(voters, "voter")})`;
  }
  return plural(zookeeper, "ZooKeeper server");
}

/** For example `Kafka 3.9 (model)`. `real` is a release or a folder of jars, or null for the model. */
export function formatBackend(
  { kafka, clients }: Pick<Scenario, "kafka" | "clients">,
  real: string | null,
): string {
  const brokers =
    real === null ? `${formatKafkaRelease(kafka)} (model)` : `Apache Kafka ${real} (real)`;
  return clients === undefined ? brokers : `${brokers}, clients on ${formatClients(clients)}`;
}

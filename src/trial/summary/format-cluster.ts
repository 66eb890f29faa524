/** Describes a cluster's release and control plane. */

import { formatClients } from "../../scenario/clients/format-clients.ts";
import { formatKafkaRelease } from "../../scenario/cluster/kafka-release.ts";
import { releaseOfStep } from "../../scenario/rollout/steps.ts";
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
  { kafka, clients, rollout }: Pick<Scenario, "kafka" | "clients" | "rollout">,
  real: string | null,
): string {
  const later =
    rollout?.steps.flatMap((step) => (step.kafka && releaseOfStep(step, rollout)) ?? []) ?? [];
  const releases = [real, ...later].filter((one, i, all) => one !== all[i - 1]).join(" to ");
  const brokers =
    real === null ? `${formatKafkaRelease(kafka)} (model)` : `Apache Kafka ${releases} (real)`;
  return clients === undefined ? brokers : `${brokers}, clients on ${formatClients(clients)}`;
}

/** Describes a cluster's release and control plane. */

import { ZOOKEEPER_RELEASE } from "../../model/zookeeper/config.ts";
import { formatClients } from "../../scenario/clients/format-clients.ts";
import { formatKafkaRelease, releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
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
  {
    kafka,
    clients,
    rollout,
    cluster,
  }: Pick<Scenario, "kafka" | "clients" | "rollout"> & Partial<Pick<Scenario, "cluster">>,
  real: string | null,
  zookeeper?: string,
): string {
  if (cluster?.brokers === 0 && real === null) return `ZooKeeper ${ZOOKEEPER_RELEASE} (model)`;
  if (cluster?.brokers === 0 && zookeeper !== undefined)
    return `Apache ZooKeeper ${zookeeper} (real)`;
  const ensemble = zookeeper === undefined ? "" : ` with ZooKeeper ${zookeeper}`;
  const later =
    rollout?.steps.flatMap((step) => (step.kafka && releaseOfStep(step, rollout)) ?? []) ?? [];
  const releases = [real, ...later].filter((one, i, all) => one !== all[i - 1]).join(" to ");
  const { imitates } = releaseOfScenario({ kafka });
  const brokers =
    real === null
      ? `${formatKafkaRelease(kafka)} (model${imitates === undefined ? "" : ` of ${imitates}`})`
      : `Apache Kafka ${releases}${ensemble} (real)`;
  return clients === undefined ? brokers : `${brokers}, clients on ${formatClients(clients)}`;
}

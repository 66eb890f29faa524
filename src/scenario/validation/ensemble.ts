/** Validates `zookeeperClients`, and a scenario without brokers. */
import { KINDS } from "../../faults/plan.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";

// biome-ignore format: a table
const NEED_BROKERS = [
  "topics", "producers", "consumers", "transfers", "streams", "apps", "admin", "maintenance", "rollout",
  "clients", "owed", "checkReplicas",
] as const;

export function ensembleComplaints(scenario: ParsedScenario): Complaint[] {
  const { cluster, zookeeperClients, nemesis, rollout } = scenario;
  if (zookeeperClients !== undefined && (cluster.zookeeper === 0 || rollout !== undefined))
    return [
      {
        path: ["zookeeperClients"],
        message: "needs a cluster that has ZooKeeper servers and no rollout",
      },
    ];
  if (cluster.brokers > 0) return [];
  if (zookeeperClients === undefined && scenario.quorumSteps === undefined)
    return [
      {
        path: ["cluster", "brokers"],
        message: "expected at least 1, unless the scenario has zookeeperClients",
      },
    ];
  const message = "needs brokers, but cluster.brokers is 0";
  const complaints: Complaint[] = NEED_BROKERS.filter(
    (field) => [scenario[field] || []].flat().length > 0,
  ).map((field) => ({ path: [field], message }));
  if (nemesis === undefined) return complaints;
  if (nemesis.dense !== true && nemesis.dense !== "quorum")
    complaints.push({
      path: ["nemesis", "dense"],
      message: "expected quorum, because cluster.brokers is 0",
    });
  const kind = nemesis.kinds?.find((name) => KINDS[name].needsBroker || KINDS[name].untilExpired);
  if (kind !== undefined)
    complaints.push({ path: ["nemesis", "kinds"], message: `${kind} ${message}` });
  return complaints;
}

/** The participants that put a ZooKeeper ensemble on trial. */
import type { TrialParts } from "../extension.ts";
import type { Participant } from "../participant.ts";
import { FinalTrees } from "./final-trees.ts";
import { ZnodeClients } from "./znode-clients.ts";

export function ensembleParticipants(parts: TrialParts): Participant[] {
  const { ensemble, real } = parts.cluster;
  const { zookeeperClients, quorumSteps } = parts.scenario;
  if (ensemble === undefined) return [];
  if (zookeeperClients !== undefined)
    return [new ZnodeClients(parts, zookeeperClients), new FinalTrees(parts, ensemble)];
  return real === undefined && quorumSteps === undefined ? [] : [new FinalTrees(parts, ensemble)];
}

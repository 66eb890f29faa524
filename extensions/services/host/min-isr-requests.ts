/** Tells the checks about the values of `min.insync.replicas` that a client requests. */
import type { ClusterFacts } from "../../../src/checks/invariants/index.ts";
import { type BrokerConfig, brokerConfig } from "../../../src/model/kafka/config.ts";
import type { ApiName, RequestBody } from "../../../src/protocol/apis.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { TOPIC_RESOURCE } from "./unclean-requests.ts";

const MIN_ISR = "min.insync.replicas";

/** Widens each topic's range of values in place, as an admin operation in the scenario would have. */
export function noteMinIsrRequest(
  { facts, scenario }: { readonly facts: ClusterFacts; readonly scenario: Scenario },
  api: ApiName,
  request: RequestBody[ApiName],
): void {
  if (api !== "IncrementalAlterConfigs") return;
  const { resources, validateOnly } = request as RequestBody[typeof api];
  if (validateOnly) return;
  const defaults = brokerConfig(scenario.cluster.config as Partial<BrokerConfig>);
  for (const { resourceType, resourceName, configs } of resources) {
    const change = configs.find(({ name }) => name === MIN_ISR);
    if (change === undefined) continue;
    for (const topic of facts.topics) {
      const own = scenario.topics.find(({ name }) => name === topic.name)?.config[MIN_ISR];
      if (resourceType === TOPIC_RESOURCE ? resourceName !== topic.name : own !== undefined)
        continue;
      const value = Number(change.value || defaults[MIN_ISR]);
      if (!Number.isInteger(value) || value < 1) continue;
      Object.assign(topic, {
        minInsyncReplicas: Math.min(value, topic.minInsyncReplicas),
        strictestMinIsr: Math.max(value, topic.strictestMinIsr ?? topic.minInsyncReplicas),
      });
    }
  }
}

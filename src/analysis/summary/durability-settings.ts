/** The settings that decide what Kafka promises for an acknowledged record. */
import { clusterFacts } from "../../scenario/facts.ts";
import type { TrialFinding } from "../../trial/failure/findings.ts";
import type { SummaryInput } from "./headline.ts";

/** The producers' `acks`, if they all have the same and no other client writes. */
export function commonAcks({ scenario, inputs }: SummaryInput): number | "all" | undefined {
  if (scenario.apps.length + inputs.length > 0) return undefined;
  const { producers } = clusterFacts(scenario);
  const [level, other] = new Set(producers.map(({ acks }) => (acks === -1 ? "all" : acks)));
  return other === undefined ? level : undefined;
}

/**
 * Names the settings that all of the lost records had. It leaves out a weak `acks`, which is either named by
 * the cause or could be mistaken for it.
 */
export function durabilitySettings(result: SummaryInput, losses: readonly TrialFinding[]): string {
  const { scenario } = result;
  const level = commonAcks(result);
  if (level === undefined) return "";
  const { topics } = clusterFacts(scenario);
  const hit = losses.map((loss) => topics.find(({ name }) => name === loss.topic));
  if (hit.every((topic) => topic?.replicationFactor === 1) && scenario.admin.length === 0)
    return `acks=${level} and replication factor 1`;
  if (level !== "all") return "";
  const [required, other] = new Set(hit.map((topic) => topic?.minInsyncReplicas ?? null));
  const wasChanged = scenario.admin.some((action) =>
    JSON.stringify(action).includes("min.insync.replicas"),
  );
  return required === null || other !== undefined || wasChanged
    ? "acks=all"
    : `acks=all and min.insync.replicas=${required}`;
}

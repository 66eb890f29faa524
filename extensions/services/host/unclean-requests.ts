/** Finds the unclean elections that a client enables or requests. No scenario announces those. */
import type { ApiName, RequestBody } from "../../../src/protocol/apis.ts";

const UNCLEAN_ELECTION = 1;
export const TOPIC_RESOURCE = 2;

interface Configured {
  readonly configs: readonly { readonly name: string; readonly value: string | null }[];
}

function enablesUnclean({ configs }: Configured): boolean {
  return configs.some(
    ({ name, value }) =>
      name === "unclean.leader.election.enable" && value?.toLowerCase() === "true",
  );
}

/** Returns the topics for which the request allows an unclean election. Null stands for all topics. */
export function uncleanTopicsOf(api: ApiName, request: RequestBody[ApiName]): (string | null)[] {
  if ("validateOnly" in request && request.validateOnly) return [];
  if (api === "CreateTopics") {
    return (request as RequestBody[typeof api]).topics
      .filter(enablesUnclean)
      .map(({ name }) => name);
  }
  if (api === "IncrementalAlterConfigs") {
    const resources = (request as RequestBody[typeof api]).resources.filter(enablesUnclean);
    return resources.map(({ resourceType, resourceName }) =>
      resourceType === TOPIC_RESOURCE ? resourceName : null,
    );
  }
  if (api !== "ElectLeaders") return [];
  const { electionType, topicPartitions } = request as RequestBody[typeof api];
  return electionType === UNCLEAN_ELECTION
    ? (topicPartitions?.map(({ topic }) => topic) ?? [null])
    : [];
}

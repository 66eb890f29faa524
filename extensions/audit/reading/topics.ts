/** Gives each topic of an audited system its settings and the places of its replicas. */

import { type Config, MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import type { Remarks } from "../../settings-files/system/remarks.ts";
import {
  type DescribedTopic,
  fieldOf,
  INTERNAL,
  type Topics,
} from "../../settings-files/system/topics.ts";
import type { Topic } from "../system.ts";
import type { Placement } from "./placement.ts";

/** Returns every topic. One whose partitions differ in size appears once for each size. */
export function topicsOf(
  { described, internal, brokerIds }: Topics,
  { topics: resolved, cluster }: Scenario,
  { ids }: Placement,
  remarks: Remarks,
): Topic[] {
  const assumed =
    described.length > 0
      ? []
      : resolved.map((topic) => ({ ...topic, assignment: null, origins: [] }));
  const models = [...resolved, ...internal.map((topic) => internalModel(topic, cluster.config))];
  const byName = new Map(models.map((model) => [model.name, model]));
  const order = ids?.includes(undefined) && brokerIds.length === ids.length ? brokerIds : ids;
  const isPlaced = order !== null && brokerIds.every((id) => order.includes(id));
  if (!isPlaced && brokerIds.length > 0) {
    remarks.assume(
      "in a lost zone, the replicas are wherever Kafka could put them, because their brokers' zones are not known",
    );
  }
  const topics = [...described, ...internal].flatMap(({ name, like, origins, states }): Topic[] => {
    const { config, ...model } = byName.get(like) as Model;
    const stated = (field: string): number =>
      Number(origins.findLast((one) => fieldOf(one) === field)?.value);
    const { replicationFactor } = model;
    // The command line may have changed the replication factor.
    if (states === undefined || stated("replicationFactor") !== replicationFactor) {
      const partitions = stated("partitions") || model.partitions;
      return [{ name, partitions, replicationFactor, config, assignment: null, origins }];
    }
    const sizes = groupBy(states, ({ replicas }) => replicas.length);
    return [...sizes].map(([size, own]) => ({
      name,
      partitions: sizes.size === 1 ? stated("partitions") : own.length,
      replicationFactor: size,
      config,
      assignment: isPlaced
        ? own.map(({ replicas }) => replicas.map((id) => order.indexOf(id)))
        : null,
      states: own,
      origins,
    }));
  });
  return [...assumed, ...topics];
}

type Model = Pick<Topic, "name" | "partitions" | "replicationFactor" | "config">;

/** A trial creates a coordinator's topic from the brokers' settings, which the command line may have changed. */
function internalModel({ name, origins }: DescribedTopic, brokers: Config): Model {
  const own = (field: string): unknown =>
    brokers[INTERNAL[`topics[${name}].${field}`] ?? ""] ??
    origins.findLast((origin) => fieldOf(origin) === field)?.value;
  const minIsr = own(`config.${MIN_ISR}`);
  const unclean = own(`config.${UNCLEAN}`);
  return {
    name,
    partitions: Number(own("partitions")),
    replicationFactor: Number(own("replicationFactor")),
    config: {
      ...(minIsr !== undefined && { [MIN_ISR]: Number(minIsr) }),
      ...(unclean !== undefined && { [UNCLEAN]: unclean === "true" }),
    },
  };
}

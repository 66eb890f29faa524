/**
 * Creates, expands, configures and deletes topics in the active controller [QCT-35..37, QCT-42].
 * Each operation is one batch and completes when it commits, whether or not the brokers have
 * applied it.
 */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { BROKER_RESOURCE, CONFIG_DELETE, TOPIC_RESOURCE } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { CreatableTopic } from "../../../protocol/messages/admin.ts";
import {
  type ConfigRecord,
  EVERY_TOPIC,
  type MetadataRecord,
} from "../../protocol/metadata-records.ts";
import { newTopicId } from "../../protocol/random-ids.ts";
import {
  badAssignment,
  badSetting,
  changedSettings,
  collidingName,
  illegalName,
  isRejection,
  manualAssignment,
  NAMED_TWICE,
  NOT_CONFIGURED,
  type Rejection,
  repeatedNames,
  UNKNOWN_TOPIC,
} from "../broker/topic-validation.ts";
import { ALL_BROKERS } from "../broker-settings.ts";
import type { KafkaObservation } from "../observations.ts";
import { placeStriped } from "./placement.ts";
import { isActive, type QuorumControllerRuntime } from "./runtime.ts";

const MIN_ISR = "min.insync.replicas";

type Creation = ResponseBody["CreateTopics"]["topics"][number];

/** The messages match Kafka's, because its command line tools print them. */
function alreadyExists(name: string): Rejection {
  const message = `Topic '${name}' already exists.`;
  return { errorCode: ErrorCode.TOPIC_ALREADY_EXISTS, message };
}

function noIncrease(name: string, present: number, wanted: number): Rejection {
  const message =
    wanted === present
      ? `Topic already has ${present} partition(s).`
      : `The topic ${name} currently has ${present} partition(s); ${wanted} would not be an increase.`;
  return { errorCode: ErrorCode.INVALID_PARTITIONS, message };
}

const OF_ONE_BROKER: Rejection = {
  errorCode: ErrorCode.INVALID_CONFIG,
  message: `Broker-level ${MIN_ISR} cannot be altered while ELR is enabled.`,
};
const REMOVED_FOR_ALL: Rejection = {
  errorCode: ErrorCode.INVALID_CONFIG,
  message: `Cluster-level ${MIN_ISR} cannot be removed while ELR is enabled.`,
};

export class TopicControl {
  readonly #runtime: QuorumControllerRuntime;

  constructor(runtime: QuorumControllerRuntime) {
    this.#runtime = runtime;
  }

  // --- creation ---------------------------------------------------------------------------------------

  create(request: RequestBody["CreateTopics"]): ResponseBody["CreateTopics"] {
    const records: MetadataRecord[] = [];
    const repeated = repeatedNames(request.topics);
    const topics = request.topics.map((topic): Creation => {
      const { name } = topic;
      const made = repeated.has(name) ? NAMED_TWICE : this.#createOne(topic);
      if (isRejection(made)) {
        return { name, topicId: "", errorCode: made.errorCode, errorMessage: made.message };
      }
      records.push(...made.records);
      return { name, topicId: made.topicId, errorCode: ErrorCode.NONE, errorMessage: null };
    });
    if (this.#runtime.decisions.carriesOut(request.validateOnly)) this.#runtime.write(records);
    return { topics };
  }

  #createOne(
    topic: CreatableTopic,
  ): { readonly topicId: string; readonly records: readonly MetadataRecord[] } | Rejection {
    const { image, context } = this.#runtime;
    const { name, configs } = topic;
    const illegal =
      illegalName(name) ??
      collidingName(
        name,
        [...image.topics.values()].map((one) => one.name),
      );
    if (illegal !== null) return illegal;
    if (image.topicNamed(name) !== undefined) return alreadyExists(name);
    for (const { name: key, value } of configs) {
      const bad = badSetting(key, value);
      if (bad !== null) return bad;
    }
    const lists =
      topic.assignments.length > 0 ? this.#known(manualAssignment(topic)) : this.#place(topic);
    if (isRejection(lists)) return lists;
    const topicId = newTopicId(context.random);
    const partitions = this.#partitions(topicId, lists, 0);
    if (partitions === null) return noActiveBroker(topic.assignments.length > 0);
    const settings = configs.map(({ name: key, value }) => configRecord(name, key, value));
    return { topicId, records: [{ type: "Topic", name, topicId }, ...settings, ...partitions] };
  }

  /** Replicas may be on brokers that are down, but not on unregistered ones. */
  #known(lists: number[][] | Rejection): number[][] | Rejection {
    if (isRejection(lists)) return lists;
    const { brokers } = this.#runtime.image;
    const unknown = lists.flat().find((id) => !brokers.has(id));
    if (unknown === undefined) return lists;
    const message = `The manual partition assignment includes broker ${unknown}, but no such broker is registered.`;
    return { errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT, message };
  }

  #place({ numPartitions, replicationFactor }: CreatableTopic): number[][] | Rejection {
    const { config } = this.#runtime;
    const partitions = numPartitions === -1 ? config["num.partitions"] : numPartitions;
    if (partitions <= 0) {
      const message = "Number of partitions was set to an invalid non-positive value.";
      return { errorCode: ErrorCode.INVALID_PARTITIONS, message };
    }
    const factor =
      replicationFactor === -1 ? config["default.replication.factor"] : replicationFactor;
    return this.#striped(partitions, factor);
  }

  #striped(partitions: number, replicationFactor: number): number[][] | Rejection {
    const { image, context } = this.#runtime;
    const usable = [...image.brokers.values()].filter((broker) => !broker.inControlledShutdown);
    const placed = placeStriped(usable, partitions, replicationFactor, context.random);
    if (placed !== null) return placed;
    const why = usable.every(({ fenced }) => fenced)
      ? "All brokers are currently fenced."
      : `The target replication factor of ${replicationFactor} cannot be reached because only ` +
        `${usable.length} broker(s) are registered.`;
    const message = `Unable to replicate the partition ${replicationFactor} time(s): ${why}`;
    return { errorCode: ErrorCode.INVALID_REPLICATION_FACTOR, message };
  }

  /**
   * Active brokers form the ISR and the first one leads. Returns null if a partition has no active
   * broker [QCT-35].
   */
  #partitions(
    topicId: string,
    lists: readonly (readonly number[])[],
    first: number,
  ): MetadataRecord[] | null {
    const { brokers } = this.#runtime.image;
    const records: MetadataRecord[] = [];
    for (const [index, replicas] of lists.entries()) {
      const isr = replicas.filter((id) => isActive(brokers.get(id)));
      const [leader] = isr;
      if (leader === undefined) return null;
      const epochs = { leaderEpoch: 0, partitionEpoch: 0 };
      const partitionId = first + index;
      records.push({ type: "Partition", topicId, partitionId, replicas, isr, leader, ...epochs });
    }
    return records;
  }

  // --- adding partitions -------------------------------------------------------------------------

  grow(request: RequestBody["CreatePartitions"]): ResponseBody["CreatePartitions"] {
    const records: MetadataRecord[] = [];
    const repeated = repeatedNames(request.topics);
    const results = request.topics.map((topic) => {
      const { name } = topic;
      const added = repeated.has(name) ? NAMED_TWICE : this.#growOne(topic);
      if (isRejection(added)) {
        return { name, errorCode: added.errorCode, errorMessage: added.message };
      }
      records.push(...added);
      return { name, errorCode: ErrorCode.NONE, errorMessage: null };
    });
    if (this.#runtime.decisions.carriesOut(request.validateOnly)) this.#runtime.write(records);
    return { results };
  }

  #growOne({
    name,
    count,
    assignments,
  }: RequestBody["CreatePartitions"]["topics"][number]): MetadataRecord[] | Rejection {
    const topic = this.#runtime.image.topicNamed(name);
    if (topic === undefined) return UNKNOWN_TOPIC;
    const { partitions, topicId } = topic;
    const added = count - partitions.length;
    const factor = partitions[0]?.replicas.length ?? 1;
    if (added <= 0) return noIncrease(name, partitions.length, count);
    let lists: number[][] | Rejection;
    if (assignments === null) lists = this.#striped(added, factor);
    else {
      lists = assignments.map(({ brokerIds }) => [...brokerIds]);
      const message =
        `Attempted to add ${added} additional partition(s), but only ${lists.length} assignment(s) ` +
        "were specified.";
      const rejection = { errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT, message };
      if (lists.length !== added) return rejection;
      lists = this.#known(badAssignment(lists, factor) ?? lists);
    }
    if (isRejection(lists)) return lists;
    return (
      this.#partitions(topicId, lists, partitions.length) ?? noActiveBroker(assignments !== null)
    );
  }

  // --- deletion ---------------------------------------------------------------------------------------

  remove(request: RequestBody["DeleteTopics"]): ResponseBody["DeleteTopics"] {
    const { config, image, id: broker } = this.#runtime;
    const records: MetadataRecord[] = [];
    const facts: KafkaObservation[] = [];
    const responses = request.topics.map(({ name, topicId }) => {
      if (!config["delete.topic.enable"]) {
        return { name, errorCode: ErrorCode.TOPIC_DELETION_DISABLED };
      }
      const topic = image.topicNamed(name);
      if (topicId !== undefined && topicId !== topic?.topicId) {
        return { name, errorCode: ErrorCode.UNKNOWN_TOPIC_ID };
      }
      if (topic === undefined) return { name, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
      records.push({ type: "RemoveTopic", topicId: topic.topicId });
      facts.push({ kind: "TopicDeletionStarted", broker, topic: name });
      facts.push({ kind: "TopicDeleted", broker, topic: name });
      return { name, errorCode: ErrorCode.NONE };
    });
    this.#runtime.write(records, facts);
    return { responses };
  }

  // --- configuration ----------------------------------------------------------------------------------

  configure(
    request: RequestBody["IncrementalAlterConfigs"],
  ): ResponseBody["IncrementalAlterConfigs"] {
    const records: MetadataRecord[] = [];
    const responses = request.resources.map((resource) => {
      const { resourceType, resourceName } = resource;
      const settings = this.#settings(resource);
      if (!isRejection(settings)) records.push(...settings);
      const { errorCode, message } = isRejection(settings)
        ? settings
        : { errorCode: ErrorCode.NONE, message: null };
      return { errorCode, errorMessage: message, resourceType, resourceName };
    });
    if (this.#runtime.decisions.carriesOut(request.validateOnly)) this.#runtime.write(records);
    return { responses };
  }

  #settings(
    resource: RequestBody["IncrementalAlterConfigs"]["resources"][number],
  ): MetadataRecord[] | Rejection {
    const { image } = this.#runtime;
    const { resourceType, resourceName, configs } = resource;
    const isBroker = resourceType === BROKER_RESOURCE;
    if (!isBroker && resourceType !== TOPIC_RESOURCE) return NOT_CONFIGURED;
    if (!isBroker && image.topicNamed(resourceName) === undefined) return UNKNOWN_TOPIC;
    const present = (isBroker ? image.brokerConfigs : image.configs).get(resourceName) ?? {};
    const changed = changedSettings(resource, present);
    if (isRejection(changed)) return changed;
    const records: MetadataRecord[] = [];
    for (const [name, value] of changed) {
      // Deleting an unset key is a no-op.
      if (value === null && present[name] === undefined) continue;
      const record = configRecord(resourceName, name, value);
      records.push(isBroker ? { ...record, resourceType } : record);
    }
    if (isBroker) return this.#ofBrokers(resourceName, changed, records);
    const known = image.configs.get(resourceName)?.[MIN_ISR];
    const isOfIsr = configs.some(
      ({ name, configOperation, value }) =>
        name === MIN_ISR && (configOperation === CONFIG_DELETE ? undefined : value) !== known,
    );
    return isOfIsr ? [...records, ...this.#withoutEligible(resourceName)] : records;
  }

  /** The ELR depends on the cluster-level `min.insync.replicas`, so it must always be set [ELR-9]. */
  #ofBrokers(
    resourceName: string,
    changed: ReadonlyMap<string, string | null>,
    records: MetadataRecord[],
  ): MetadataRecord[] | Rejection {
    const isFree = !this.#runtime.config["eligible.leader.replicas.enable"];
    if (isFree || !changed.has(MIN_ISR)) return records;
    if (resourceName !== ALL_BROKERS) return OF_ONE_BROKER;
    if (changed.get(MIN_ISR) === null) return REMOVED_FOR_ALL;
    return [...records, ...this.#withoutEligible(EVERY_TOPIC)];
  }

  /**
   * Replicas that left the ISR under the old setting may lack records committed from now on, so the
   * ELR is cleared. That also clears the last known leader (known weakness) [ELR-7].
   */
  #withoutEligible(topicName: string): MetadataRecord[] {
    const { image } = this.#runtime;
    const partitions =
      topicName === EVERY_TOPIC
        ? [...image.partitions()]
        : (image.topicNamed(topicName)?.partitions ?? []);
    const has = partitions.some(
      (one) => one.eligibleLeaderReplicas.length + one.lastKnownElr.length > 0,
    );
    return has ? [{ type: "ClearElr", topicName }] : [];
  }
}

function configRecord(resourceName: string, name: string, value: string | null): ConfigRecord {
  return { type: "Config", resourceName, name, value };
}

function noActiveBroker(isManual: boolean): Rejection {
  const errorCode = isManual
    ? ErrorCode.INVALID_REPLICA_ASSIGNMENT
    : ErrorCode.INVALID_REPLICATION_FACTOR;
  const message = "All brokers of a partition's assignment are fenced or in controlled shutdown.";
  return { errorCode, message };
}

/** Probes of the requests that create topics, add partitions and move replicas. */
import { TOPIC_RESOURCE } from "../../protocol/constants.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { CreatableTopic, CreatePartitionsTopic } from "../../protocol/messages/admin.ts";
import type { Flow } from "../../sim/index.ts";
import { type Case, NO_SUCH_NODE, NO_SUCH_TOPIC, type Prober, TIMEOUT_MS } from "./prober.ts";

const BAD_ASSIGNMENT = "INVALID_REPLICA_ASSIGNMENT";
const BAD_NAME = "INVALID_TOPIC_EXCEPTION";

/** With the brokers' defaults, or with each partition's replicas. */
export function newTopic(name: string, ...replicas: number[][]): CreatableTopic {
  const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  return { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
}

export function* probeTopics(prober: Prober): Flow<void> {
  yield* probeCreation(prober);
  yield* probeAutomaticCreation(prober);
  yield* probeGrowth(prober);
  yield* probeReassignment(prober);
  yield* probeEffects(prober);
}

function* probeCreation(prober: Prober): Flow<void> {
  const { broker, topic, isKRaft } = prober;
  const on = (...replicas: number[][]): CreatableTopic => newTopic(NO_SUCH_TOPIC, ...replicas);
  const create = (topics: CreatableTopic[], validateOnly: boolean) =>
    prober.send("controller", "CreateTopics", { topics, validateOnly, timeoutMs: TIMEOUT_MS });
  // With too few live brokers, placing the replicas may fail first.
  const unplaced = "INVALID_REPLICATION_FACTOR";
  const gap = [{ partitionIndex: 1, brokerIds: [broker] }];
  const unknown = [{ name: "no.such.setting", value: "1" }];
  const cases: Case<CreatableTopic[]>[] = [
    ["the name ..", [newTopic("..", [broker])], BAD_NAME],
    ["a space in the name", [newTopic("a b", [broker])], BAD_NAME],
    ["a name of 250 characters", [newTopic("a".repeat(250), [broker])], BAD_NAME],
    ["one name twice", [on(), on()], "INVALID_REQUEST"],
    ["no partitions", [{ ...on(), numPartitions: 0 }], "INVALID_PARTITIONS"],
    ["more replicas than brokers", [{ ...on(), replicationFactor: 999 }], unplaced],
    ["an unknown setting", [{ ...on([broker]), configs: unknown }], "INVALID_CONFIG"],
    ["a count and an assignment", [{ ...on([broker]), numPartitions: 1 }], "INVALID_REQUEST"],
    ["one replica twice", [on([broker, broker])], BAD_ASSIGNMENT],
    ["partitions of unequal size", [on([broker], [broker, broker + 1])], BAD_ASSIGNMENT],
    ["no partition 0", [{ ...on(), assignments: gap }], BAD_ASSIGNMENT],
  ];
  if (isKRaft) cases.push(["an unregistered broker", [on([NO_SUCH_NODE])], BAD_ASSIGNMENT]);
  for (const [what, topics, expected] of cases) {
    const response = yield* create(topics, false);
    prober.expectError(`CreateTopics with ${what}`, response.topics[0], expected);
  }
  const twin = topic.replace(".", "_");
  const { topics } = yield* create([on(), newTopic(topic), newTopic(twin)], true);
  const of = (name: string) => topics.find((one) => one.name === name);
  prober.expectError("a dry run of CreateTopics", of(NO_SUCH_TOPIC), ["NONE", unplaced]);
  // Only KRaft decides about all topics of a request from the same state.
  if (isKRaft && of(topic)?.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) {
    prober.expectError("CreateTopics with a colliding name", of(twin), BAD_NAME);
  }
}

/** A broker that does not create topics automatically may call any name unknown. */
function* probeAutomaticCreation(prober: Prober): Flow<void> {
  const body = { topics: [{ name: "a b" }], allowAutoTopicCreation: true };
  const { topics } = yield* prober.send("any", "Metadata", body);
  prober.expectError("Metadata with an illegal name", topics[0], [
    BAD_NAME,
    "UNKNOWN_TOPIC_OR_PARTITION",
  ]);
}

function* probeGrowth(prober: Prober): Flow<void> {
  const { broker, topic: name } = prober;
  const to = (count: number, ...replicas: number[][]): CreatePartitionsTopic => {
    const assignments = replicas.length === 0 ? null : replicas.map((brokerIds) => ({ brokerIds }));
    return { name, count, assignments };
  };
  const grow = (topics: CreatePartitionsTopic[], validateOnly: boolean) =>
    prober.send("controller", "CreatePartitions", { topics, validateOnly, timeoutMs: TIMEOUT_MS });
  const cases: Case<CreatePartitionsTopic[]>[] = [
    ["an unknown topic", [{ ...to(2), name: NO_SUCH_TOPIC }], "UNKNOWN_TOPIC_OR_PARTITION"],
    ["one name twice", [to(2), to(3)], "INVALID_REQUEST"],
    ["the current count", [to(1)], "INVALID_PARTITIONS"],
    ["a lower count", [to(0)], "INVALID_PARTITIONS"],
    ["too few assignments", [to(3, [broker])], BAD_ASSIGNMENT],
    ["an unknown broker", [to(2, [NO_SUCH_NODE])], BAD_ASSIGNMENT],
    ["one replica twice", [to(2, [broker, broker])], BAD_ASSIGNMENT],
  ];
  for (const [what, topics, expected] of cases) {
    const { results } = yield* grow(topics, false);
    prober.expectError(`CreatePartitions with ${what}`, results[0], expected);
  }
  // The assignment is invalid if the broker is down.
  const { results } = yield* grow([to(2, [broker])], true);
  prober.expectError("a dry run of CreatePartitions", results[0], ["NONE", BAD_ASSIGNMENT]);
}

function* probeReassignment(prober: Prober): Flow<void> {
  const { broker, topic: name } = prober;
  const timeoutMs = TIMEOUT_MS;
  const cases: Case<number[] | null>[] = [
    ["no replicas", [], BAD_ASSIGNMENT],
    ["one replica twice", [broker, broker], BAD_ASSIGNMENT],
    ["an unknown broker", [NO_SUCH_NODE], BAD_ASSIGNMENT],
    ["nothing to cancel", null, "NO_REASSIGNMENT_IN_PROGRESS"],
  ];
  const api = "AlterPartitionReassignments";
  for (const [what, replicas, expected] of cases) {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }];
    const response = yield* prober.send("controller", api, { topics, timeoutMs });
    const result = response.responses[0]?.partitions[0] ?? response;
    prober.expectError(`${api} with ${what}`, result, expected);
  }
  const own = { topics: [{ name, partitionIndexes: [0] }], timeoutMs };
  const { topics } = yield* prober.send("controller", "ListPartitionReassignments", own);
  prober.expectValue("counting the reassignments of a topic that has none", topics.length, 0);
}

/** Rejected requests and dry runs must leave no trace. */
function* probeEffects(prober: Prober): Flow<void> {
  const { broker, topic, isKRaft } = prober;
  const { results } = yield* prober.send(broker, "DescribeConfigs", {
    resources: [
      { resourceType: TOPIC_RESOURCE, resourceName: NO_SUCH_TOPIC, configurationKeys: null },
    ],
  });
  const request = "DescribeConfigs for a topic that only a dry run created";
  prober.expectError(request, results[0], "UNKNOWN_TOPIC_OR_PARTITION");
  const named = prober.context.random.chance(1, 2) ? [{ name: topic }] : null;
  const { topics } = isKRaft
    ? yield* prober.send(broker, "DescribeTopicPartitions", { topics: named ?? [] })
    : yield* prober.send(broker, "Metadata", { topics: named, allowAutoTopicCreation: false });
  const own = topics.find(({ name }) => name === topic);
  if (own?.errorCode !== ErrorCode.NONE) return;
  const replicas = own.partitions.map(({ replicaNodes }) => replicaNodes).join(" and ");
  prober.expectValue("listing the replicas of an unchanged topic", replicas, broker);
}

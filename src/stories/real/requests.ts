/** Commands that ask a broker with one bare request, without what a client would make of the answer. */
import { TOPIC_KEYS } from "../../model/kafka/config.ts";
import { PREFERRED_ELECTION } from "../../protocol/constants.ts";
import { errorName } from "../../protocol/errors.ts";
import { topicSettings } from "../../real-kafka/broker-settings.ts";
import { formatState, type Stage, type Waiting } from "./stage.ts";
import { partitionOf, type Words } from "./words.ts";
import { historyOf, znodeOf } from "./zookeeper-plane.ts";

const WAIT_MS = 120_000;
/** For an answer that the simulator had. */
const ANSWER_MS = 20_000;
const OPEN = "no answer yet";

export interface Answered {
  readonly errorCode: number;
}

export function topicCommand(stage: Stage, words: Words): string[] {
  const { cluster } = stage;
  const name = words.word("a name");
  const partitions = words.number("partitions", 1);
  const replicas = (words.option("replicas") ?? "1,2,3").split(",").map(Number);
  const wanted = Object.entries(words.configuration(TOPIC_KEYS)).map(([key, value]) => ({
    name: key,
    value: String(value),
  }));
  const configs = topicSettings(wanted, cluster.release, null);
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: replicas,
  }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
  const body = { topics: [topic], timeoutMs: 30_000, validateOnly: false };
  const administrator = stage.administrator();
  const answer = cluster.ask(administrator, "CreateTopics", 4, body, 40_000) as {
    topics: Answered[];
  } | null;
  const code = answer?.topics[0]?.errorCode ?? -1;
  if (code !== 0) return [errorName(code)];
  const brokers = [...replicas].sort((a, b) => a - b).map((id) => `b${id}`);
  stage.topics.set(name, brokers);
  const lines: string[] = [];
  for (let partition = 0; partition < partitions; partition++) {
    const key = `${name}-${partition}`;
    const ready = () => {
      const views = brokers.map((broker) => stage.view(broker, key));
      return views.every((view) => view !== null && view.role !== "none");
    };
    cluster.until(`${key} is led and followed`, ready, WAIT_MS);
    stage.cluster.pass(2000);
    const states = stage.states(key);
    stage.reported.set(key, states.length);
    lines.push(...states.slice(-1).map((state) => `${key} ${formatState(state)}`));
  }
  return lines;
}

export function deleteTopicCommand(stage: Stage, words: Words): string[] {
  const body = { topicNames: [words.word("a topic")], timeoutMs: 30_000 };
  const administrator = stage.administrator();
  const answer = stage.cluster.ask(administrator, "DeleteTopics", 4, body, 40_000) as {
    responses: Answered[];
  } | null;
  const code = answer?.responses[0]?.errorCode;
  return [code === undefined ? "no answer" : code === 0 ? "deleted" : errorName(code)];
}

/** Waits for an answer for as long as the command says, and longer if the simulator had one. */
export function produceCommand(stage: Stage, words: Words, simulated: readonly string[]): string[] {
  const { topic, partition, name } = partitionOf(words.word("a topic"));
  const acks = words.option("acks") ?? "all";
  const to = words.option("to");
  const broker = to === null ? stage.leader(name) : stage.node(to);
  const timeoutMs = words.duration("timeout", 30_000_000) / 1000;
  const waitMs = words.duration("wait", 1_000_000) / 1000;
  const producerId = words.number("pid", -1);
  let sequence = words.number("sequence", -1);
  const producerEpoch = words.number("epoch", producerId < 0 ? -1 : 0);
  const lines: string[] = [];
  for (const word of words.rest()) {
    const record = { ...keyAndValue(word), producerId, producerEpoch, sequence };
    if (sequence >= 0) sequence++;
    const topicData = [{ name: topic, partitionData: [{ index: partition, records: null }] }];
    const body = {
      transactionalId: null,
      acks: acks === "all" ? -1 : Number(acks),
      timeoutMs,
      topicData,
    };
    const request = { api: "Produce", version: 8, body, timeoutMs: timeoutMs + 10_000, record };
    const waiting = { what: word, question: stage.cluster.send(broker, request) };
    const answered = simulated[lines.length]?.endsWith(OPEN) === false;
    stage.cluster.pass(answered ? Math.max(waitMs, ANSWER_MS) : waitMs, () => !isOpen(waiting));
    if (isOpen(waiting)) stage.waiting.push(waiting);
    lines.push(formatWaiting(waiting));
  }
  return lines;
}

/** `a`: a value without key. `k:a`: with key k. `k:~`: no value, a tombstone. */
function keyAndValue(word: string): { key: string | null; value: string | null } {
  const colon = word.indexOf(":");
  if (colon < 0) return { key: null, value: word };
  const value = word.slice(colon + 1);
  return { key: word.slice(0, colon), value: value === "~" ? null : value };
}

function produceAnswer(response: unknown): string {
  if (response === null) return "connection lost";
  type Part = Answered & { readonly baseOffset: number };
  const { responses } = response as { responses: { partitionResponses: Part[] }[] };
  const part = responses[0]?.partitionResponses[0];
  if (part === undefined) return "no answer for the partition";
  return part.errorCode === 0 ? `offset ${part.baseOffset}` : errorName(part.errorCode);
}

export function answersCommand(stage: Stage, words: Words, simulated: readonly string[]): string[] {
  const expected = simulated.filter((line) => !line.endsWith(OPEN)).length;
  const { cluster, waiting } = stage;
  cluster.pass(words.duration("within", 0) / 1000, () => !waiting.some(isOpen));
  cluster.pass(ANSWER_MS, () => waiting.filter((one) => !isOpen(one)).length >= expected);
  const reported = waiting.splice(0);
  waiting.push(...reported.filter(isOpen));
  return reported.map(formatWaiting);
}

function isOpen({ question }: Waiting): boolean {
  return question.answer === null;
}

function formatWaiting({ what, question: { answer } }: Waiting): string {
  return `${what}: ${answer === null ? OPEN : produceAnswer(answer.value ?? null)}`;
}

export function fetchCommand(stage: Stage, words: Words): string[] {
  const { topic, partition, name } = partitionOf(words.word("a topic"));
  const broker = asked(stage, words.option("from"), name);
  const fetchOffset = words.number("offset", 0);
  const part = {
    partition,
    currentLeaderEpoch: words.number("epoch", -1),
    fetchOffset,
    logStartOffset: -1,
    partitionMaxBytes: 1_000_000,
  };
  const answer = stage.cluster.ask(broker, "Fetch", 11, {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1_000_000,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic, partitions: [part] }],
    forgottenTopicsData: [],
    rackId: "",
  }) as (Answered & { highWatermark: number; records: StoredRecord[] }) | null;
  if (answer === null) return [`${broker}: no answer`];
  if (answer.errorCode !== 0) return [`${broker}: ${errorName(answer.errorCode)}`];
  const records = answer.records
    .filter(({ offset }) => offset >= fetchOffset)
    .map((record) => `${record.offset}:${wordOf(record)}`);
  const shown = records.length === 0 ? "(no records)" : records.join(" ");
  return [`${broker}: ${shown}, HW ${answer.highWatermark}`];
}

export interface StoredRecord {
  readonly offset: number;
  readonly epoch: number;
  readonly key: string | null;
  readonly value: string | null;
}

/** As `produce` takes it. */
export function wordOf({ key, value }: StoredRecord): string {
  return key === null ? (value ?? "null") : `${key}:${value ?? "~"}`;
}

export function epochEndCommand(stage: Stage, words: Words): string[] {
  const { topic, partition, name } = partitionOf(words.word("a topic"));
  const broker = asked(stage, words.option("at"), name);
  const part = { partition, currentLeaderEpoch: -1, leaderEpoch: words.number("epoch", 0) };
  type Part = Answered & { readonly leaderEpoch: number; readonly endOffset: number };
  const answer = stage.cluster.ask(broker, "OffsetForLeaderEpoch", 3, {
    replicaId: -1,
    topics: [{ topic, partitions: [part] }],
  }) as { topics: { partitions: Part[] }[] } | null;
  const reported = answer?.topics[0]?.partitions[0];
  if (reported === undefined) return [`${broker}: no answer`];
  if (reported.errorCode !== 0) return [`${broker}: ${errorName(reported.errorCode)}`];
  return [`${broker}: epoch ${reported.leaderEpoch} ends at ${reported.endOffset}`];
}

export function listOffsetsCommand(stage: Stage, words: Words): string[] {
  const { topic, partition, name } = partitionOf(words.word("a topic"));
  const timestamp = words.word("latest or earliest") === "latest" ? -1 : -2;
  const broker = asked(stage, words.option("from"), name);
  const part = { partitionIndex: partition, currentLeaderEpoch: -1, timestamp };
  const answer = stage.cluster.ask(broker, "ListOffsets", 5, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name: topic, partitions: [part] }],
  }) as { topics: { partitions: (Answered & { offset: number })[] }[] } | null;
  const reported = answer?.topics[0]?.partitions[0];
  if (reported === undefined) return [`${broker}: no answer`];
  return [
    `${broker}: ${reported.errorCode === 0 ? reported.offset : errorName(reported.errorCode)}`,
  ];
}

export function electCommand(stage: Stage, words: Words): string[] {
  const { topic, partition } = partitionOf(words.word("a topic"));
  const topicPartitions = [{ topic, partitions: [partition] }];
  const body = { electionType: PREFERRED_ELECTION, topicPartitions, timeoutMs: 10_000 };
  const administrator = stage.administrator();
  const answer = stage.cluster.ask(administrator, "ElectLeaders", 1, body) as {
    replicaElectionResults: { partitionResult: Answered[] }[];
  } | null;
  const code = answer?.replicaElectionResults[0]?.partitionResult[0]?.errorCode;
  return [code === undefined ? "no answer" : code === 0 ? "elected" : errorName(code)];
}

export function reassignCommand(stage: Stage, words: Words): string[] {
  const { topic, partition } = partitionOf(words.word("a topic"));
  const target = words.word("broker ids such as 1,2, or cancel");
  const replicas = target === "cancel" ? null : target.split(",").map(Number);
  // Whoever had a replica once is shown from then on, with what it has left.
  const known = stage.topics.get(topic) ?? [];
  const added = (replicas ?? []).map((id) => `b${id}`).filter((name) => !known.includes(name));
  stage.topics.set(topic, [...known, ...added].sort());
  const partitions = [{ partitionIndex: partition, replicas }];
  const body = { topics: [{ name: topic, partitions }], timeoutMs: 10_000 };
  const administrator = stage.administrator();
  const answer = stage.cluster.ask(administrator, "AlterPartitionReassignments", 0, body) as
    | (Answered & { responses: { partitions: Answered[] }[] })
    | null;
  const code = answer?.errorCode || answer?.responses[0]?.partitions[0]?.errorCode;
  return [code === undefined ? "no answer" : code === 0 ? "accepted" : errorName(code)];
}

function asked(stage: Stage, broker: string | null, partition: string): string {
  return broker === null ? stage.leader(partition) : stage.node(broker);
}

// --- in the controller's place ----------------------------------------------------------------------

export function stopReplicaCommand(stage: Stage, words: Words): string[] {
  const broker = stage.node(words.word("a broker"));
  const { topic, partition } = partitionOf(words.word("a topic"));
  const state = {
    partitionIndex: partition,
    leaderEpoch: words.number("leader.epoch", 0),
    deletePartition: true,
  };
  const topicStates = [{ topicName: topic, partitionStates: [state] }];
  const head = header(stage, words, broker);
  const answer = stage.cluster.ask(broker, "StopReplica", 3, { ...head, topicStates });
  return [`${broker}: ${outcomeOf(answer)}`];
}

export function leaderAndIsrCommand(stage: Stage, words: Words): string[] {
  const broker = stage.node(words.word("a broker"));
  const { topic, partition } = partitionOf(words.word("a topic"));
  const head = header(stage, words, broker);
  const leader = words.number("leader", 1);
  const partitionEpoch = words.number("partition.epoch", 0);
  const state = {
    partitionIndex: partition,
    controllerEpoch: head.controllerEpoch,
    leader,
    leaderEpoch: words.number("leader.epoch", 0),
    isr: (words.option("isr") ?? "1,2,3").split(",").map(Number),
    partitionEpoch,
    // Its name before Kafka 3.0.
    zkVersion: partitionEpoch,
    replicas: (words.option("replicas") ?? "1,2,3").split(",").map(Number),
    addingReplicas: [],
    removingReplicas: [],
    isNew: false,
  };
  const liveLeaders = [{ brokerId: leader, hostName: `b${leader}`, port: 0 }];
  const topicStates = [{ topicName: topic, partitionStates: [state] }];
  const body = { ...head, topicStates, liveLeaders };
  return [`${broker}: ${outcomeOf(stage.cluster.ask(broker, "LeaderAndIsr", 4, body))}`];
}

/** Who claims to be controller, of which epoch, and which life of the broker is meant. */
function header(stage: Stage, words: Words, broker: string) {
  const { cluster } = stage;
  const present = Number(znodeOf(cluster, "/controller_epoch")?.data ?? "0");
  // A registration is written twice: created, then filled.
  const written = historyOf(cluster, `/brokers/ids/${broker.slice(1)}`);
  const lives = [...new Set(written.map(({ created }) => created))];
  const life = words.option("life") === "former" ? -2 : -1;
  return {
    controllerId: words.number("controller", 1),
    controllerEpoch: words.number("controller.epoch", present),
    brokerEpoch: lives.at(life) ?? -1,
  };
}

function outcomeOf(answer: unknown): string {
  if (answer === null) return "no answer";
  const { errorCode, partitionErrors } = answer as Answered & { partitionErrors: Answered[] };
  const worst = errorCode || partitionErrors.find((one) => one.errorCode !== 0)?.errorCode || 0;
  return worst === 0 ? "done" : errorName(worst);
}

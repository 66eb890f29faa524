/** `kafka-topics`: creates, alters, lists, describes and deletes topics. */
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { KafkaClient } from "../client/client.ts";
import { KafkaError } from "../client/errors.ts";
import { listReassignments, type Reassignment } from "../client/placement.ts";
import {
  addPartitions,
  type ConfigEntry,
  createTopic,
  deleteTopic,
  describeConfigs,
  describeTopics,
  type EligibleReplicas,
  eligibleReplicas,
  type PartitionPlace,
  TOPIC,
  type TopicDescription,
} from "../client/topics.ts";
import {
  type Connecting,
  connecting,
  integer,
  matching,
  oneAction,
  pairs,
  several,
  type Terminal,
  ToolError,
  tool,
  withClient,
} from "./tool.ts";

interface Options extends Connecting {
  readonly topic?: string;
  readonly topicId?: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly replicaAssignment?: string;
  readonly config: readonly string[];
  readonly ifExists?: true;
  readonly ifNotExists?: true;
  readonly excludeInternal?: true;
  readonly underReplicatedPartitions?: true;
  readonly unavailablePartitions?: true;
  readonly underMinIsrPartitions?: true;
  readonly atMinIsrPartitions?: true;
  readonly topicsWithOverrides?: true;
}

const ACTIONS = ["list", "describe", "create", "alter", "delete"] as const;

export const topics = tool<Options>(
  "topics",
  "create, alter, list, describe and delete topics",
  (command) =>
    connecting(command)
      .option("--create", "create a topic")
      .option("--alter", "add partitions")
      .option("--delete", "delete topics")
      .option("--describe", "show leaders, replicas and configs")
      .option("--list", "list all topics")
      .option("--topic <topic>", "a regular expression, or the exact name with --create")
      .option("--topic-id <id>", "with --describe")
      .option("--partitions <number>", "the partition count; with --alter, the new total", integer)
      .option("--replication-factor <number>", "replicas per partition", integer)
      .option("--replica-assignment <brokers>", "replicas for each partition, such as 1:2,2:3")
      .addOption(several("--config <key=value>", "a topic config; may be repeated"))
      .option("--if-exists", "do nothing if the topic does not exist")
      .option("--if-not-exists", "do nothing if the topic already exists")
      .option("--exclude-internal", "skip internal topics")
      .option("--under-replicated-partitions", "describe only under-replicated partitions")
      .option("--unavailable-partitions", "describe only partitions without a leader")
      .option("--under-min-isr-partitions", "describe only partitions below min.insync.replicas")
      .option("--at-min-isr-partitions", "describe only partitions at min.insync.replicas")
      .option("--topics-with-overrides", "describe only topics with config overrides")
      .option("--partition-size-limit-per-response <number>", "ignored", integer),
  async (options, terminal) => {
    const action = oneAction({ ...options }, ACTIONS);
    if (options.topic === undefined && action !== "list" && action !== "describe") {
      throw new ToolError('Missing required argument "[topic]"');
    }
    return withClient(options, terminal, async (client) => {
      try {
        await DO[action](client, options, terminal);
        return 0;
      } catch (error) {
        terminal.out(`Error while executing topic command : ${(error as Error).message}\n`);
        return 1;
      }
    });
  },
);

type Act = (client: KafkaClient, options: Options, terminal: Terminal) => Promise<void>;

const DO: { readonly [A in (typeof ACTIONS)[number]]: Act } = {
  async list(client, options, { out }) {
    const found = await find(client, options);
    out(`${found.map(({ name }) => name).join("\n")}\n`);
  },

  async create(client, options, { out }) {
    const name = options.topic as string;
    if (/[._]/.test(name)) {
      out(
        "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') " +
          "could collide. To avoid issues it is best to use either, but not both.\n",
      );
    }
    if (options.partitions !== undefined && options.partitions < 1) {
      throw new ToolError("The partitions must be greater than 0");
    }
    const assignment = readAssignment(options.replicaAssignment);
    try {
      await createTopic(client, {
        name,
        partitions: options.partitions ?? -1,
        replicationFactor: options.replicationFactor ?? -1,
        configs: pairs(options.config),
        ...(assignment === null ? {} : { assignment }),
      });
    } catch (error) {
      const there = error instanceof KafkaError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS;
      if (there && options.ifNotExists) return;
      throw error;
    }
    out(`Created topic ${name}.\n`);
  },

  async alter(client, options) {
    const { partitions } = options;
    if (partitions === undefined) throw new ToolError('Missing required argument "[partitions]"');
    const assignment = readAssignment(options.replicaAssignment);
    for (const { name, partitions: before } of await existing(client, options)) {
      await addPartitions(client, name, partitions, assignment?.slice(before.length) ?? null);
    }
  },

  async delete(client, options) {
    for (const { name } of await existing(client, options)) await deleteTopic(client, name);
  },

  async describe(client, options, { out }) {
    const found = await existing(client, options);
    const names = found.map(({ name }) => name);
    const configs = await describeConfigs(client, TOPIC, names);
    const { brokers } = await client.metadata([]);
    const live = new Set(brokers.map(({ nodeId }) => nodeId));
    const moves = await listReassignments(client);
    const eligible = names.length === 0 ? null : await eligibleReplicas(client, names);
    for (const topic of found) {
      const settings = configs.get(topic.name) ?? [];
      const moving = moves.filter(({ topic: name }) => name === topic.name);
      out(describe(topic, settings, moving, { live, eligible }, options));
    }
  },
};

async function find(client: KafkaClient, options: Options): Promise<TopicDescription[]> {
  const matches = options.topic === undefined ? () => true : matching(options.topic);
  const all = await describeTopics(client, null);
  return all.filter(({ name, topicId, isInternal }) => {
    if (options.topicId !== undefined) return topicId === options.topicId;
    return matches(name) && !(isInternal && options.excludeInternal);
  });
}

async function existing(client: KafkaClient, options: Options): Promise<TopicDescription[]> {
  const found = await find(client, options);
  const { topic, topicId, ifExists } = options;
  if (found.length === 0 && !ifExists && (topic ?? topicId) !== undefined) {
    // Matches Kafka's message exactly, including the Optional wrapper, because scripts may depend
    // on it.
    const wanted =
      topicId === undefined ? `Topic 'Optional[${topic}]'` : `TopicId 'Optional[${topicId}]'`;
    throw new ToolError(`${wanted} does not exist as expected`);
  }
  return found;
}

function readAssignment(text: string | undefined): number[][] | null {
  if (text === undefined) return null;
  return text.split(",").map((one, partition) => {
    const brokers = one.split(":").map((word) => integer(word.trim()));
    if (new Set(brokers).size < brokers.length) {
      throw new ToolError(`partition ${partition} has duplicate replicas: ${one}`);
    }
    return brokers;
  });
}

interface ClusterNow {
  readonly live: ReadonlySet<number>;
  readonly eligible: ReadonlyMap<string, EligibleReplicas> | null;
}

function describe(
  { name, topicId, partitions }: TopicDescription,
  settings: readonly ConfigEntry[],
  moves: readonly Reassignment[],
  { live, eligible }: ClusterNow,
  options: Options,
): string {
  const own = settings.filter(({ isDefault }) => !isDefault);
  const minIsr = Number(settings.find((one) => one.name === "min.insync.replicas")?.value ?? 1);
  const { underReplicatedPartitions, unavailablePartitions } = options;
  const { underMinIsrPartitions, atMinIsrPartitions } = options;
  const wanted = (place: PartitionPlace, factor: number) =>
    (underReplicatedPartitions && place.isr.length < factor) ||
    (unavailablePartitions && !live.has(place.leader)) ||
    (underMinIsrPartitions && (place.leader < 0 || place.isr.length < minIsr)) ||
    (atMinIsrPartitions && place.isr.length === minIsr);
  const filtered =
    underReplicatedPartitions ||
    unavailablePartitions ||
    underMinIsrPartitions ||
    atMinIsrPartitions;
  const moveOf = (partition: number) => moves.find((move) => move.partition === partition);
  const factorOf = ({ partition, replicas }: PartitionPlace) =>
    replicas.length - (moveOf(partition)?.adding.length ?? 0);

  const lines: string[] = [];
  if (!filtered && !(options.topicsWithOverrides && own.length === 0)) {
    const [first] = partitions;
    const fields = [
      `Topic: ${name}`,
      ...(/^A+$/.test(topicId) ? [] : [`TopicId: ${topicId}`]),
      `PartitionCount: ${partitions.length}`,
      `ReplicationFactor: ${first === undefined ? 0 : factorOf(first)}`,
      `Configs: ${own.map((entry) => `${entry.name}=${entry.value}`).join(",")}`,
    ];
    lines.push(fields.join("\t"));
  }
  for (const place of partitions) {
    if (options.topicsWithOverrides || (filtered && !wanted(place, factorOf(place)))) continue;
    const move = moveOf(place.partition);
    const others = eligible?.get(`${name}-${place.partition}`);
    const fields = [
      "",
      `Topic: ${name}`,
      `Partition: ${place.partition}`,
      `Leader: ${place.leader < 0 ? "none" : place.leader}`,
      `Replicas: ${place.replicas}`,
      `Isr: ${place.isr}`,
      ...(move === undefined
        ? []
        : [`Adding Replicas: ${move.adding}`, `Removing Replicas: ${move.removing}`]),
      `Elr: ${eligible === null ? "N/A" : (others?.eligible ?? "")}`,
      `LastKnownElr: ${eligible === null ? "N/A" : (others?.lastKnown ?? "")}`,
    ];
    lines.push(fields.join("\t"));
  }
  return lines.map((line) => `${line}\n`).join("");
}

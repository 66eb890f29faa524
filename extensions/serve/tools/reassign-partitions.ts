/** `kafka-reassign-partitions`: moves replicas to other brokers. */
import { errorName } from "../../../src/protocol/errors.ts";
import type { KafkaClient } from "../client/client.ts";
import { inOrder, nameOf, type TopicPartition } from "../client/partitions.ts";
import { listReassignments, type Outcome, reassign } from "../client/placement.ts";
import { alterConfigs, BROKER, describeTopics, TOPIC } from "../client/topics.ts";
import { readNumber } from "./get-offsets.ts";
import { readReplicasFile, readTopicsFile } from "./partitions-file.ts";
import {
  type Connecting,
  integer,
  oneAction,
  several,
  type Terminal,
  ToolError,
  tool,
  withClient,
} from "./tool.ts";

interface Options extends Connecting {
  readonly reassignmentJsonFile?: string;
  readonly topicsToMoveJsonFile?: string;
  readonly brokerList?: string;
  readonly disableRackAware?: true;
  readonly additional?: true;
  readonly throttle?: string;
  readonly preserveThrottles?: boolean;
  readonly disallowReplicationFactorChange?: true;
}

interface Target extends TopicPartition {
  readonly replicas: readonly number[];
}

const ACTIONS = ["verify", "generate", "execute", "cancel", "list"] as const;

export const reassignPartitions = tool<Options>(
  "reassign-partitions",
  "move replicas to other brokers",
  (command) =>
    command
      .option("--bootstrap-server <servers>", "comma-separated host:port of brokers")
      .option("--command-config <file>", "a file of client properties")
      .addOption(several("--command-property <key=value>", "a client property; may be repeated"))
      .option("--generate", "propose an assignment for the topics in --topics-to-move-json-file")
      .option("--execute", "start the reassignment in --reassignment-json-file")
      .option("--verify", "check whether the reassignment has completed")
      .option("--cancel", "cancel the reassignment")
      .option("--list", "list reassignments in progress")
      .option("--reassignment-json-file <file>", "partitions and their new replicas")
      .option(
        "--topics-to-move-json-file <file>",
        'such as {"topics": [{"topic": "t"}], "version": 1}',
      )
      .option("--broker-list <ids>", "with --generate: comma-separated target brokers")
      .option("--disable-rack-aware", "with --generate: ignore racks")
      .option("--additional", "with --execute: proceed even if other reassignments are in progress")
      .option("--throttle <bytes>", "not supported: set a throttle with kafka-configs")
      .option("--preserve-throttles", "with --verify: keep the throttles")
      .option("--timeout <ms>", "ignored", integer)
      .option(
        "--disallow-replication-factor-change",
        "with --execute: reject a plan that changes the replication factor",
      ),
  async (options, terminal) => {
    const action = oneAction({ ...options }, ACTIONS);
    if (options.throttle !== undefined) {
      throw new ToolError("--throttle: not supported here. Set a throttle with kafka-configs");
    }
    // In this tool, --broker-list is not an alias for --bootstrap-server.
    const { brokerList: _, ...connection } = options;
    return withClient(connection, terminal, async (client) => {
      await DO[action](client, options, terminal);
      return 0;
    });
  },
);

type Act = (client: KafkaClient, options: Options, terminal: Terminal) => Promise<void>;

const DO: { readonly [A in (typeof ACTIONS)[number]]: Act } = {
  async generate(client, options, { out, cwd }) {
    const { topicsToMoveJsonFile: file, brokerList = "" } = options;
    if (file === undefined) missing("topics-to-move-json-file");
    const wanted = brokerList.split(",").map((word) => readNumber(word, "--broker-list"));
    const topics = await describeTopics(client, readTopicsFile(file, cwd));
    const { brokers } = await client.metadata([]);
    const usable = brokers.filter(({ nodeId }) => wanted.includes(nodeId));
    const order = options.disableRackAware
      ? usable.map(({ nodeId }) => nodeId)
      : acrossRacks(usable);
    const current = topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition, replicas }) => ({ topic: name, partition, replicas })),
    );
    const proposed = current.map(({ topic, partition, replicas }) => {
      if (replicas.length > order.length) {
        throw new ToolError(
          `${topic} has ${replicas.length} replicas, but only ${order.length} brokers are usable`,
        );
      }
      const places = replicas.map((_, i) => order[(partition + i) % order.length] as number);
      return { topic, partition, replicas: places };
    });
    out(`Current partition replica assignment\n${format(current)}\n\n`);
    out(`Proposed partition reassignment configuration\n${format(proposed)}\n`);
  },

  async execute(client, options, { out, cwd }) {
    const targets = targetsOf(options, cwd);
    if (!options.additional && (await listReassignments(client)).length > 0) {
      throw new ToolError(
        "Cannot execute because there is an existing partition assignment. --additional adds to it.",
      );
    }
    const { brokers } = await client.metadata([]);
    const known = new Set(brokers.map(({ nodeId }) => nodeId));
    const unknown = targets.flatMap(({ replicas }) => replicas).find((id) => !known.has(id));
    if (unknown !== undefined) throw new ToolError(`Unknown broker id ${unknown}`);
    const before = await replicasNow(client, targets);
    if (options.disallowReplicationFactorChange) keepFactor(before, targets);
    out(`Current partition replica assignment\n\n${format(before)}\n\n`);
    out("Save this to use as the --reassignment-json-file option during rollback\n");
    refuse(await reassign(client, targets), "Error reassigning partition(s):");
    out(`Successfully started partition reassignment${plural(targets)} for ${names(targets)}\n`);
  },

  async verify(client, options, { out, cwd }) {
    const targets = targetsOf(options, cwd);
    const running = new Set((await listReassignments(client)).map(nameOf));
    const now = new Map((await replicasNow(client, targets)).map((one) => [nameOf(one), one]));
    out("Status of partition reassignment:\n");
    for (const target of targets) {
      const name = nameOf(target);
      const replicas = now.get(name)?.replicas ?? [];
      if (running.has(name)) out(`Reassignment of partition ${name} is still in progress.\n`);
      else if (`${replicas}` === `${target.replicas}`) {
        out(`Reassignment of partition ${name} is completed.\n`);
      } else {
        const rather = `replica set is ${replicas} rather than ${target.replicas}`;
        out(`There is no active reassignment of partition ${name}, but ${rather}.\n`);
      }
    }
    out("\n");
    if (running.size === 0 && !options.preserveThrottles)
      await clearThrottles(client, targets, out);
  },

  async cancel(client, options, { out, cwd }) {
    const wanted = new Set(targetsOf(options, cwd).map(nameOf));
    const running = (await listReassignments(client)).filter((one) => wanted.has(nameOf(one)));
    if (running.length === 0) {
      out("None of the specified partition reassignments are active.\n");
      return;
    }
    const outcomes = await reassign(
      client,
      running.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
    );
    refuse(outcomes, "Error cancelling partition reassignments for:");
    out(`Successfully cancelled partition reassignment${plural(running)} for: ${names(running)}\n`);
  },

  async list(client, _options, { out }) {
    const running = await listReassignments(client);
    if (running.length === 0) out("No partition reassignments found.\n");
    else out("Current partition reassignments:\n");
    for (const one of running) {
      const adding = one.adding.length === 0 ? "" : ` adding: ${one.adding}.`;
      const removing = one.removing.length === 0 ? "" : ` removing: ${one.removing}.`;
      out(`${nameOf(one)}: replicas: ${one.replicas}.${adding}${removing}\n`);
    }
  },
};

const BROKER_QUOTAS = [
  "leader.replication.throttled.rate",
  "follower.replication.throttled.rate",
  "replica.alter.log.dirs.io.max.bytes.per.second",
];
const TOPIC_QUOTAS = [
  "leader.replication.throttled.replicas",
  "follower.replication.throttled.replicas",
];

/** Clears throttles that may have been set with Kafka's own tool. */
async function clearThrottles(
  client: KafkaClient,
  targets: readonly Target[],
  out: Terminal["out"],
): Promise<void> {
  const none = (quotas: readonly string[]) => new Map(quotas.map((name) => [name, null]));
  const { brokers } = await client.metadata([]);
  const ids = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
  out(`Clearing broker-level throttles on broker${plural(ids)} ${ids}\n`);
  for (const id of ids) await alterConfigs(client, BROKER, `${id}`, none(BROKER_QUOTAS));
  const topics = [...new Set(targets.map(({ topic }) => topic))];
  out(`Clearing topic-level throttles on topic${plural(topics)} ${topics}\n`);
  for (const topic of topics) await alterConfigs(client, TOPIC, topic, none(TOPIC_QUOTAS));
}

function missing(option: string): never {
  throw new ToolError(`Missing required argument "[${option}]"`);
}

function targetsOf({ reassignmentJsonFile: file }: Options, cwd: string): Target[] {
  if (file === undefined) missing("reassignment-json-file");
  return [...readReplicasFile(file, cwd)].sort(inOrder);
}

async function replicasNow(
  client: KafkaClient,
  targets: readonly TopicPartition[],
): Promise<Target[]> {
  const topics = await describeTopics(client, [...new Set(targets.map(({ topic }) => topic))]);
  return targets.map(({ topic, partition }) => {
    const places = topics.find(({ name }) => name === topic)?.partitions ?? [];
    const place = places.find((one) => one.partition === partition);
    if (place === undefined) throw new ToolError(`Unable to find partition: ${topic}-${partition}`);
    return { topic, partition, replicas: place.replicas };
  });
}

/** Throws ToolError. */
function keepFactor(before: readonly Target[], targets: readonly Target[]): void {
  const changed = targets.filter((target, i) => {
    return before[i]?.replicas.length !== target.replicas.length;
  });
  if (changed.length === 0) return;
  throw new ToolError(`The replication factor would change for ${names(changed)}`);
}

function refuse(outcomes: readonly Outcome[], title: string): void {
  const failed = outcomes.filter(({ errorCode }) => errorCode !== 0);
  if (failed.length === 0) return;
  const lines = failed.map((one) => {
    return `${nameOf(one)}: ${one.errorMessage ?? errorName(one.errorCode)}`;
  });
  throw new ToolError([title, ...lines].join("\n"));
}

const names = (those: readonly TopicPartition[]) => those.map(nameOf).join(",");
const plural = (those: readonly unknown[]) => (those.length === 1 ? "" : "s");

function format(partitions: readonly Target[]): string {
  const entries = partitions.map(({ topic, partition, replicas }) => ({
    topic,
    partition,
    replicas,
    log_dirs: replicas.map(() => "any"),
  }));
  return JSON.stringify({ version: 1, partitions: entries });
}

/** Alternates between racks, so that adjacent brokers are in different ones. */
function acrossRacks(
  brokers: readonly { readonly nodeId: number; readonly rack: string | null }[],
): number[] {
  const racks = new Map<string | null, number[]>();
  for (const { nodeId, rack } of brokers) racks.set(rack, [...(racks.get(rack) ?? []), nodeId]);
  const longest = Math.max(0, ...[...racks.values()].map(({ length }) => length));
  return Array.from({ length: longest }, (_, i) =>
    [...racks.values()].flatMap((own) => own[i] ?? []),
  ).flat();
}

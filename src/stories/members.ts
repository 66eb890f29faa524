/**
 * Members of a consumer group in a story: applications that poll, work and commit by themselves, each on
 * a machine of its own. What happened to one is told when it is asked for.
 */
import { createAdmin } from "../model/clients/admin/admin.ts";
import { type ResetTarget, resetOffsets } from "../model/clients/admin/reset-offsets.ts";
import {
  type Admin,
  type Consumer,
  type ConsumerRecord,
  type GroupDescription,
  KafkaClientError,
  type TopicPartition,
} from "../model/clients/api.ts";
import {
  CONSUMER_DEFAULTS,
  type ConsumerConfig,
  PRODUCER_DEFAULTS,
  type ProducerConfig,
} from "../model/clients/config.ts";
import { createConsumer } from "../model/clients/consumer/consumer.ts";
import type { RecordsProcessed } from "../model/clients/observations.ts";
import { stringDeserializer } from "../model/clients/serializers.ts";
import { BROKER_DEFAULTS, type BrokerConfig, TOPIC_KEYS } from "../model/kafka/config.ts";
import { type Flow, type Micros, type ProcessContext, SECOND } from "../sim/index.ts";
import { Arguments, noSuch, StoryError } from "./arguments.ts";
import type { StoryClient } from "./clients.ts";
import { MemberEvent, placesWords } from "./member-events.ts";
import type { Universe } from "./universe.ts";

const COMMITS = ["after", "before", "auto", "never"] as const;
const POLL_MS = 100;
const PAUSE_AFTER_ERROR: Micros = 100_000;
/** For what an operator asks. */
const PATIENCE: Micros = 60 * SECOND;

type Polled = ConsumerRecord<string | null, string | null>;

interface MemberPlan {
  readonly name: string;
  readonly topics: readonly string[];
  readonly commit: (typeof COMMITS)[number];
  /** Of each record. */
  readonly work: Micros;
  readonly config: Partial<ConsumerConfig>;
}

export class StoryMember {
  readonly type = "member";
  readonly news = new MemberEvent();
  readonly #plan: MemberPlan;
  readonly #universe: Universe;
  #stopping = false;

  constructor(universe: Universe, plan: MemberPlan) {
    this.#universe = universe;
    this.#plan = plan;
    const node = universe.addClient(plan.name, (context) => {
      this.#stopping = false;
      context.spawn(plan.name, this.#run(context));
      return {
        shutdown: () => {
          this.#stopping = true;
        },
      };
    });
    universe.world.start(node);
  }

  get group(): string {
    return this.#plan.config["group.id"] ?? "";
  }

  *#run(context: ProcessContext): Flow<void> {
    const { name, topics, commit, config } = this.#plan;
    const consumer = createConsumer<string | null, string | null>({
      context,
      clientId: name,
      addresses: this.#universe.addresses,
      config: { ...config, "enable.auto.commit": commit === "auto" },
      keyDeserializer: stringDeserializer,
      valueDeserializer: stringDeserializer,
      replaced: this.#universe.replaced,
    });
    consumer.subscribe(topics, {
      onPartitionsAssigned: (partitions) => this.#changed("assigned", partitions),
      onPartitionsRevoked: (partitions) => this.#changed("gives up", partitions),
      onPartitionsLost: (partitions) => this.#changed("has lost", partitions),
    });
    while (!this.#stopping) yield* this.#round(context, consumer);
    yield* consumer.leave();
    context.exit();
  }

  // biome-ignore lint/correctness/useYield: the application only takes note.
  *#changed(
    change: "assigned" | "gives up" | "has lost",
    partitions: readonly TopicPartition[],
  ): Flow<void> {
    this.news.changed(change, partitions);
  }

  /** As the applications of trials state it. */
  #processed({ generation }: { readonly generation: number }, record: Polled): RecordsProcessed {
    const { topic, partition, offset } = record;
    const { name, config } = this.#plan;
    return {
      ...{ kind: "RecordsProcessed", consumer: name, group: config["group.id"] ?? "", generation },
      ...{ topic, partition, firstOffset: offset, lastOffset: offset, count: 1 },
    };
  }

  *#round(context: ProcessContext, consumer: Consumer<string | null, string | null>): Flow<void> {
    const { commit, work } = this.#plan;
    try {
      const polled: readonly Polled[] = yield* consumer.poll(POLL_MS);
      if (commit === "before" && polled.length > 0) yield* consumer.commitSync();
      for (const record of polled) {
        if (work > 0) yield* context.sleep(work);
        this.news.processed(record, record.offset, record.value ?? "null");
        context.observe(this.#processed(consumer, record));
      }
      if (commit === "after" && polled.length > 0) yield* consumer.commitSync();
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.news.failed(error.code);
      yield* context.sleep(PAUSE_AFTER_ERROR);
    }
  }
}

/** `member m1 orders group=billing commit=after work=1s max.poll.interval.ms=5000` */
export function memberCommand(universe: Universe, args: Arguments): string[] {
  const name = args.word("a name such as m1");
  const topics = args.word("a topic, or several with commas").split(",");
  const group = args.option("group");
  if (group === null) throw new StoryError("member: expected group=...");
  const commit = args.option("commit") ?? "after";
  if (!(COMMITS as readonly string[]).includes(commit)) throw noSuch("commit", commit, COMMITS);
  const work = args.duration("work", 0);
  const own = args.configuration(CONSUMER_DEFAULTS) as Partial<ConsumerConfig>;
  const config = { "auto.offset.reset": "earliest" as const, ...own, "group.id": group };
  const plan = { name, topics, commit: commit as MemberPlan["commit"], work, config };
  universe.clients.set(name, new StoryMember(universe, plan));
  return [];
}

/** `news m1`: what has become of it since it was last asked for. */
export function newsCommand(universe: Universe, args: Arguments): string[] {
  const name = args.word("a member");
  const member = universe.clients.get(name);
  if (!(member instanceof StoryMember)) throw new StoryError(`no member "${name}" in this story`);
  return member.news.tell(name);
}

// --- administration -------------------------------------------------------------------------------

/** What the operator gets, or the code by which it failed. */
export function operate<T>(universe: Universe, work: (admin: Admin) => Flow<T>): T | string {
  const outcomes = askFor(universe, work);
  universe.until(() => outcomes.length > 0, PATIENCE, "the operator is answered");
  return outcomes[0] as T | string;
}

/** An operator begins; the answer will be the first of the list. */
function askFor<T>(universe: Universe, work: (admin: Admin) => Flow<T>): (T | string)[] {
  const outcomes: (T | string)[] = [];
  const name = `operator${universe.world.nodes.length}`;
  const node = universe.addClient(name, (context) => {
    const admin = createAdmin({ context, clientId: name, addresses: universe.addresses });
    const run = function* (): Flow<void> {
      try {
        outcomes.push(yield* work(admin));
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        outcomes.push(error.code);
      }
      context.exit();
    };
    context.spawn(name, run());
    return {};
  });
  universe.world.start(node);
  return outcomes;
}

/** `done`, or the code by which it failed; with `within=0s` nobody waits for the answer. */
function change(universe: Universe, args: Arguments, work: (admin: Admin) => Flow<void>): string[] {
  if (args.duration("within", PATIENCE) > 0) return [operate(universe, work) ?? "done"];
  askFor(universe, work);
  return ["asked"];
}

/** `partitions orders 4`: it is to have so many. */
export function partitionsCommand(universe: Universe, args: Arguments): string[] {
  const topic = args.word("a topic");
  const count = Number(args.word("how many"));
  if (!Number.isSafeInteger(count)) throw new StoryError("partitions: expected a whole number");
  return change(universe, args, (admin) => admin.createPartitions(topic, count));
}

/**
 * `alter orders min.insync.replicas=1`: a setting of a topic, while it runs. `alter p1 acks=1`: a producer reads
 * its settings when it starts, and so it starts anew. `alter b3 log.dirs=data1`: what is in the file of a broker,
 * which reads it at its next start.
 */
export function alterCommand(universe: Universe, args: Arguments): string[] {
  const name = args.word("a topic, a producer or a broker");
  const client = universe.clients.get(name);
  if (client?.type === "producer") {
    const { producer } = client as Extract<StoryClient, { type: "producer" }>;
    producer.restart(args.configuration(PRODUCER_DEFAULTS) as Partial<ProducerConfig>);
    return [];
  }
  const broker = universe.brokers.findIndex((node) => node.name === name) + 1;
  if (broker > 0) {
    const own = args.configuration(BROKER_DEFAULTS) as Partial<BrokerConfig>;
    universe.ownConfig.set(broker, { ...universe.ownConfig.get(broker), ...own });
    return [];
  }
  const within = args.option("within");
  const settings = Object.entries(args.configuration(TOPIC_KEYS)).map(
    ([key, value]) => [key, String(value)] as const,
  );
  if (settings.length === 0)
    throw new StoryError("alter: expected a setting such as retention.ms=1000");
  const wait = new Arguments(within === null ? "alter" : `alter within=${within}`);
  return change(universe, wait, (admin) =>
    admin.alterTopicConfig(name, Object.fromEntries(settings)),
  );
}

/** `show group billing`: its state, and who reads what. */
export function showGroup(universe: Universe, args: Arguments): string[] {
  const group = args.word("a group");
  const found = operate(universe, (admin) => admin.groups.describe(group));
  return [typeof found === "string" ? found : groupWords(found)];
}

function groupWords({ state, assignor, members }: GroupDescription): string {
  const shares = members
    .map(({ clientId, partitions }) => `${clientId} ${placesWords(partitions)}`)
    .sort();
  const what = assignor === "" ? state : `${state}, ${assignor}`;
  return shares.length === 0 ? what : `${what}: ${shares.join("; ")}`;
}

/** `show offsets billing`: what the group has committed. */
export function showOffsets(universe: Universe, args: Arguments): string[] {
  const group = args.word("a group");
  const found = operate(universe, (admin) => admin.groups.committed(group));
  if (typeof found === "string") return [found];
  const offsets = found.map(({ topic, partition, offset }) => `${topic}-${partition}@${offset}`);
  return [offsets.length === 0 ? "nothing committed" : offsets.sort().join(" ")];
}

/** `delete-group billing` */
export function deleteGroupCommand(universe: Universe, args: Arguments): string[] {
  const group = args.word("a group");
  return [operate(universe, (admin) => admin.groups.delete(group)) ?? "done"];
}

/** `reset-offsets billing earliest`, `latest`, an offset. */
export function resetOffsetsCommand(universe: Universe, args: Arguments): string[] {
  const group = args.word("a group");
  const to = args.word("earliest, latest or an offset");
  if (!/^(earliest|latest|\d+)$/.test(to)) throw noSuch("position", to, ["earliest", "latest"]);
  const target: ResetTarget = /^\d/.test(to)
    ? { kind: "offset", offset: Number(to) }
    : { kind: to as "earliest" | "latest" };
  return [operate(universe, (admin) => resetOffsets(admin, group, null, target)) ?? "done"];
}

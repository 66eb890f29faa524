/** The model's producer, consumer and group member behind the driver's client interfaces. Each has its own node. */
import {
  type Consumer,
  KafkaClientError,
  type Producer,
  type TopicPartition,
} from "../../model/clients/api.ts";
import { createConsumer } from "../../model/clients/consumer/consumer.ts";
import type { RecordsProcessed } from "../../model/clients/observations.ts";
import { createProducer } from "../../model/clients/producer/producer.ts";
import { stringDeserializer, stringSerializer } from "../../model/clients/serializers.ts";
import {
  type Flow,
  MILLISECOND,
  type Micros,
  type Process,
  type ProcessContext,
  type SimNode,
} from "../../sim/index.ts";
import type { Cluster } from "../cluster.ts";
import type { LiveFacts } from "./live-facts.ts";
import type * as T from "./types.ts";

type TextConsumer = Consumer<string | null, string | null>;

/** Adds a client node and starts it. `launch` runs at the start of each incarnation. */
export function startClient(
  { world }: Cluster,
  name: string,
  launch: (context: ProcessContext) => void,
  process: Process = {},
): SimNode {
  const factory = (context: ProcessContext) => {
    launch(context);
    return process;
  };
  const node = world.addNode({ name, group: "client", factory });
  world.start(node);
  return node;
}

/** The code of a Kafka client error. Any other error is a bug and is thrown again. */
export function errorCodeOf(error: unknown): string {
  if (error instanceof KafkaClientError) return error.code;
  throw error;
}

export class ModelProducer implements T.DrivenProducer {
  readonly type = "producer";
  readonly #cluster: Cluster;
  readonly #node: SimNode;
  readonly #settled: T.SendOutcome[] = [];
  readonly #inFlight = new Set<T.OutgoingRecord>();
  readonly #facts: LiveFacts;
  readonly #onSend: T.SendListener;
  #config: T.Settings;
  #context!: ProcessContext;
  #producer!: Producer<string, string>;

  constructor(
    cluster: Cluster,
    clientId: string,
    config: T.Settings,
    facts: LiveFacts,
    onSend: T.SendListener,
  ) {
    this.#cluster = cluster;
    this.#facts = facts;
    this.#onSend = onSend;
    this.#config = config;
    this.#node = startClient(cluster, clientId, (context) => {
      facts.setProducer(clientId, this.#config);
      // The sends of an earlier incarnation never complete.
      this.#inFlight.clear();
      this.#context = context;
      this.#producer = createProducer<string, string>({
        context,
        clientId,
        addresses: cluster.addresses,
        config: this.#config,
        keySerializer: stringSerializer,
        valueSerializer: stringSerializer,
        replaced: cluster.replaced,
      });
    });
  }

  restart(settings: T.Settings): void {
    this.#config = { ...this.#config, ...settings };
    if (this.#node.running) this.#cluster.world.kill(this.#node);
    this.#cluster.world.start(this.#node);
  }

  send(records: readonly T.OutgoingRecord[]): void {
    for (const record of records) this.#context.enter(() => this.#send({ ...record }));
  }

  #send(record: T.OutgoingRecord): void {
    const { partition, ...content } = record;
    let outcome: T.SendOutcome | null = null;
    const settle = (result: T.SendOutcome): void => {
      outcome = result;
      this.#settled.push(result);
    };
    const client = this.#node.name;
    const alias = this.#onSend({
      client,
      record,
      acks: this.#facts.facts.producers.find(({ name }) => name === client)?.acks ?? -1,
      kind: this.#config["transactional.id"] ? "transactional" : "plain",
      outcome: () => outcome,
    });
    const rest = alias === undefined ? content : { ...content, alias };
    const failed = (error: string) => ({ record, error, partition: partition ?? -1, offset: -1 });
    try {
      const completion = this.#producer.send(partition === null ? rest : { ...rest, partition });
      this.#inFlight.add(record);
      completion.onSettled(() => {
        this.#inFlight.delete(record);
        const { value: stored, error } = completion;
        settle(
          stored === undefined
            ? failed(errorCodeOf(error))
            : { record, error: null, partition: stored.partition, offset: stored.offset },
        );
      });
    } catch (error) {
      // A transactional producer rejects records outside of a transaction and while one is ending.
      settle(failed(errorCodeOf(error)));
    }
  }

  transaction(step: T.TransactionStep, limit: Micros): T.Status {
    const producer = this.#producer;
    let status: T.Status = null;
    const run = function* (): Flow<void> {
      try {
        if (step === "begin") producer.beginTransaction();
        else if (step === "init") yield* producer.initTransactions();
        else yield* step === "commit" ? producer.commitTransaction() : producer.abortTransaction();
        status = "NONE";
      } catch (error) {
        status = errorCodeOf(error);
      }
    };
    this.#context.enter(() => void this.#context.spawn("transaction", run()));
    this.#cluster.advanceUntil(() => status !== null, limit);
    return status;
  }

  isIdle(): boolean {
    return this.#inFlight.size === 0;
  }

  takeOutcomes() {
    return { settled: this.#settled.splice(0), inFlight: [...this.#inFlight] };
  }
}

function textConsumer(cluster: Cluster, context: ProcessContext, clientId: string, config: object) {
  return createConsumer<string | null, string | null>({
    context,
    clientId,
    addresses: cluster.addresses,
    config: { "auto.offset.reset": "earliest", ...config },
    keyDeserializer: stringDeserializer,
    valueDeserializer: stringDeserializer,
    replaced: cluster.replaced,
  });
}

export class ModelConsumer implements T.DrivenConsumer {
  readonly type = "consumer";
  #context!: ProcessContext;
  #consumer!: TextConsumer;
  readonly #cluster: Cluster;

  constructor(
    cluster: Cluster,
    name: string,
    { topic, partition }: TopicPartition,
    config: object,
  ) {
    this.#cluster = cluster;
    startClient(cluster, name, (context) => {
      this.#context = context;
      this.#consumer = textConsumer(cluster, context, name, config);
    });
    this.#context.enter(() => this.#consumer.assign([{ topic, partition }]));
  }

  poll(time: Micros) {
    const { world } = this.#cluster;
    const consumer = this.#consumer;
    const result: ReturnType<T.DrivenConsumer["poll"]> = { records: [], error: null };
    const end = world.now + time;
    const run = function* (): Flow<void> {
      try {
        // A poll lasts a whole number of milliseconds and must not outlast this call.
        while (end - world.now >= MILLISECOND) {
          const polled = yield* consumer.poll(Math.floor((end - world.now) / MILLISECOND));
          for (const { offset, value } of polled) result.records.push({ offset, value });
        }
      } catch (error) {
        result.error = errorCodeOf(error);
      }
    };
    this.#context.enter(() => void this.#context.spawn("poll", run()));
    world.runUntil(end);
    return result;
  }
}

const MEMBER_POLL_MS = 100;
const BACKOFF_AFTER_ERROR: Micros = 100 * MILLISECOND;

export class ModelMember implements T.DrivenMember {
  readonly type = "member";
  readonly group: string;
  readonly #name: string;
  readonly #options: T.MemberOptions;
  readonly #events: T.MemberEvent[] = [];
  #isStopping = false;

  constructor(cluster: Cluster, name: string, options: T.MemberOptions) {
    this.group = options.config["group.id"];
    this.#name = name;
    this.#options = options;
    const launch = (context: ProcessContext) => {
      this.#isStopping = false;
      context.spawn(name, this.#run(cluster, context));
    };
    const shutdown = () => {
      this.#isStopping = true;
    };
    startClient(cluster, name, launch, { shutdown });
  }

  takeEvents(): T.MemberEvent[] {
    return this.#events.splice(0);
  }

  *#run(cluster: Cluster, context: ProcessContext): Flow<void> {
    const { topics, commit, config } = this.#options;
    const settings = { ...config, "enable.auto.commit": commit === "auto" };
    const consumer = textConsumer(cluster, context, this.#name, settings);
    consumer.subscribe(topics, {
      onPartitionsAssigned: (partitions) => this.#record({ kind: "assigned", partitions }),
      onPartitionsRevoked: (partitions) => this.#record({ kind: "revoked", partitions }),
      onPartitionsLost: (partitions) => this.#record({ kind: "lost", partitions }),
    });
    while (!this.#isStopping) {
      try {
        yield* this.#pollOnce(context, consumer);
      } catch (error) {
        this.#events.push({ kind: "failed", error: errorCodeOf(error) });
        yield* context.sleep(BACKOFF_AFTER_ERROR);
      }
    }
    yield* consumer.leave();
    context.exit();
  }

  // biome-ignore lint/correctness/useYield: rebalance listeners are flows, and this one never blocks.
  *#record(event: T.MemberEvent): Flow<void> {
    this.#events.push(event);
  }

  *#pollOnce(context: ProcessContext, consumer: TextConsumer): Flow<void> {
    const { commit, work } = this.#options;
    const polled = yield* consumer.poll(MEMBER_POLL_MS);
    if (commit === "before" && polled.length > 0) yield* consumer.commitSync();
    for (const { topic, partition, offset, value } of polled) {
      if (work > 0) yield* context.sleep(work);
      this.#events.push({ kind: "processed", topic, partition, offset, value: value ?? "null" });
      const member = { consumer: this.#name, group: this.group, generation: consumer.generation };
      const range = { topic, partition, firstOffset: offset, lastOffset: offset, count: 1 };
      const processed: RecordsProcessed = { kind: "RecordsProcessed", ...member, ...range };
      context.observe(processed);
    }
    if (commit === "after" && polled.length > 0) yield* consumer.commitSync();
  }
}

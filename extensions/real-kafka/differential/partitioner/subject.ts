/**
 * Differential subject for the producer's partitioner: keyed, or sticky as batches fill and drain
 * and leaders change.
 */
import { PartitionMetadata } from "../../../../src/model/clients/network/metadata.ts";
import { partitionForKey } from "../../../../src/model/clients/producer/partitioners.ts";
import { RecordAccumulator } from "../../../../src/model/clients/producer/record-accumulator.ts";
import { recordSize } from "../../../../src/protocol/records.ts";
import { Completion, type RandomStream } from "../../../../src/sim/index.ts";
import { ManualTime } from "../manual-time.ts";
import type { Draws, ModelSide, RandomStep, Setup, Subject } from "../subject.ts";

interface Send {
  readonly kind: "send";
  /** In hexadecimal. */
  readonly key?: string;
  readonly bytes: number;
  /** The value of every random number during this step. */
  readonly dice: number;
}

export type PartitionerStep = RandomStep &
  (
    | Send
    | { readonly kind: "drain"; readonly partition: number }
    /** Each partition's leader, or -1 for none. */
    | { readonly kind: "metadata"; readonly leaders: readonly number[] }
  );

export class PartitionerModel implements ModelSide<PartitionerStep> {
  readonly partitions: PartitionMetadata[] = [];
  readonly #accumulator: RecordAccumulator;
  #dice = 0;

  constructor({ batchSize, partitions }: Setup) {
    const random = { below: (bound: number) => this.#dice % bound } as RandomStream;
    const options = { clientId: "", acks: -1, batchSize: Number(batchSize), bufferMemory: 1 << 25 };
    this.#accumulator = new RecordAccumulator(new ManualTime().context(random), options);
    this.#learn(Array(Number(partitions)).fill(0));
  }

  decide(step: PartitionerStep): string {
    if (step.kind === "send") return `partition ${this.#send(step)}`;
    if (step.kind === "metadata") this.#learn(step.leaders);
    else this.#accumulator.topic("t").queues[step.partition]?.waiting.shift();
    return "ok";
  }

  #learn(leaders: readonly number[]): void {
    for (const [index, leader] of leaders.entries()) {
      this.partitions[index] ??= new PartitionMetadata("t", index);
      this.partitions[index].leaderId = leader;
    }
  }

  #send(step: Send): number {
    this.#dice = step.dice;
    const { partitions } = this;
    const topic = this.#accumulator.topic("t");
    const { sticky, queues } = topic;
    const key = step.key === undefined ? null : Buffer.from(step.key, "hex").toString("latin1");
    const record = { timestamp: 0, key, value: "v".repeat(step.bytes), headers: [] };
    const chosen =
      key === null
        ? sticky.choose(partitions, queues, record)
        : partitionForKey(key, partitions.length);
    const result = this.#accumulator.append(
      topic,
      partitions[chosen] as PartitionMetadata,
      record,
      new Completion(),
    );
    const begun = result === "newBatch" ? queues[chosen]?.waiting.at(-1) : undefined;
    if (key === null) sticky.appended(partitions, queues, begun?.sizeInBytes ?? recordSize(record));
    return chosen;
  }

  state(): string {
    const { queues } = this.#accumulator.topic("t");
    const parts = this.partitions.map(({ partition }) => {
      const waiting = queues[partition]?.waiting ?? [];
      return `t-${partition} batches=${waiting.length} lastBytes=${waiting.at(-1)?.sizeInBytes ?? 0}`;
    });
    return parts.join(" | ");
  }
}

function draw({ random }: Draws) {
  const [kind, dice] = [random.below(100), random.below(100_000)];
  // The model's record size estimate is exact from 64 bytes up.
  const bytes = random.pick([70, 70, 104, 250, 900]);
  const key = Buffer.from(
    Array.from({ length: random.below(12) }, () => random.below(256)),
  ).toString("hex");
  const on = ({ partitions: { length } }: PartitionerModel): PartitionerStep => {
    if (kind < 50) return { kind: "send", bytes, dice };
    if (kind < 65) return { kind: "send", key, bytes, dice };
    if (kind < 95) return { kind: "drain", partition: dice % length };
    const leaderOf = (partition: number) => (((dice >> (2 * partition)) & 3) === 3 ? -1 : 0);
    return {
      kind: "metadata",
      leaders: Array.from({ length: kind < 99 ? length : Math.min(length + 1, 8) }, (_, i) =>
        leaderOf(i),
      ),
    };
  };
  return { on };
}

export const PARTITIONER: Subject<PartitionerStep, PartitionerModel> = {
  name: "partitioner",
  classes: "BuiltInPartitioner, RecordAccumulator",
  main: "org.apache.kafka.clients.producer.internals.Partitioners",
  releases: { "4.4.0": "4.x", "3.9.2": "3.9" },
  setup: (random) => ({
    partitions: random.between(1, 6),
    batchSize: random.pick([1, 400, 400, 2_000]),
  }),
  open: (setup) => new PartitionerModel(setup),
  draw,
};

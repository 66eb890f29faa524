/** Counts the records of a `SimulatedCluster` in the same way as those of a trial. */
import type { ModelDriver } from "../../cluster/driver/model-driver.ts";
import { onProcessEnd } from "../../cluster/process-ends.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import { encodeUtf8, textOf } from "../../model/clients/serializers.ts";
import type { Bytes } from "../../protocol/records.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { SimNode } from "../../sim/index.ts";
import { ClusterWatch } from "../../trial/outcome/health/cluster-watch.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { Deletions } from "../../trial/outcome/records/deletions.ts";
import { Tally } from "../../trial/outcome/tally.ts";
import { metadataAges } from "../../trial/settle/client-delays.ts";
import { HistoryRecorder, partitionName } from "../../workloads/history-recorder.ts";

/** What became of the records of a `SimulatedCluster`. The fields mean the same as in a trial's `Outcome`. */
export type RecordCounts = Pick<
  Outcome,
  "acknowledged" | "lost" | "deleted" | "duplicated" | "outOfOrder"
>;

type ReadRecord = { readonly offset: number; readonly value: Bytes | null };

/** The logical process of all reads. Each send has one of those that follow. */
const READER = 0;

export class ClusterRecords {
  readonly #driver: ModelDriver;
  readonly #scenario: Scenario;
  readonly #acks: number;
  readonly #recorder = new HistoryRecorder();
  readonly #watch: ClusterWatch;
  readonly #deletions: Deletions;
  /** The sends that have not been acknowledged, by value. */
  readonly #open = new Map<Bytes | null, { readonly process: number; readonly sent: number }>();
  #nextProcess = READER + 1;

  /** Construct this before the cluster boots. */
  constructor(driver: ModelDriver, scenario: Scenario) {
    const { world, view, invariants } = driver.cluster;
    this.#driver = driver;
    this.#scenario = scenario;
    this.#acks = clusterFacts(scenario).producers[0]?.acks ?? -1;
    this.#watch = new ClusterWatch(world, view);
    this.#deletions = new Deletions(world.observers, invariants?.shadow ?? null);
  }

  /** Records the results of the producer's sends, which may come during any later call. */
  follow(producer: SimNode): void {
    const { world } = this.#driver;
    this.#recorder.clients.push({ name: producer.name, first: READER + 1, count: Infinity });
    world.observers.on("RecordAcknowledged", ({ value, offset, acks }, _node, at) => {
      const send = this.#open.get(value);
      if (send !== undefined)
        this.#recorder.acknowledgeSend(send.process, at, send.sent, offset, acks);
      this.#open.delete(value);
    });
    onProcessEnd(world, producer, (at) => {
      const details = { acks: this.#acks, error: "CLIENT_CRASHED" };
      for (const { process, sent } of this.#open.values())
        this.#recorder.endSend(process, "info", at, sent, details);
      this.#open.clear();
    });
  }

  sent({ topic, partition, value }: TopicPartition & { readonly value: string }): void {
    const [process, bytes, key] = [
      this.#nextProcess++,
      encodeUtf8(value),
      partitionName(topic, partition),
    ];
    const sent = this.#recorder.invokeSend(
      process,
      this.#driver.world.now,
      key,
      textOf(bytes),
      this.#acks,
    );
    this.#open.set(bytes, { process, sent });
  }

  read({ topic, partition }: TopicPartition, found: readonly ReadRecord[], final = false): void {
    const [key, { now }] = [partitionName(topic, partition), this.#driver.world];
    const records = found.map(({ offset, value }) => ({ key, offset, value: textOf(value ?? "") }));
    this.#recorder.record(READER, "invoke", "poll", now, [{ f: "poll", records: [] }], { final });
    this.#recorder.record(READER, "ok", "poll", now, [{ f: "poll", records }], { final });
  }

  /** Reads the leaders' logs of a recovered cluster. This sends no request, so it leaves the fingerprint alone. */
  count(partitions: readonly TopicPartition[]): RecordCounts {
    const driver = this.#driver;
    for (const id of partitions) {
      const log = driver.logs(id).find(({ broker }) => broker === driver.state(id)?.leader);
      this.read(id, log?.records ?? [], true);
    }
    const { acknowledged, lost, deleted, duplicated, outOfOrder } = new Tally({
      ops: this.#recorder.ops,
      recorder: this.#recorder,
      phases: [],
      facts: clusterFacts(this.#scenario),
      watch: this.#watch,
      faults: [],
      final: { hasRead: () => true, hasEnded: true },
      deletions: this.#deletions,
      metadataAges: metadataAges(this.#scenario),
      end: driver.world.now,
    }).outcome;
    return { acknowledged, lost, deleted, duplicated, outOfOrder };
  }
}

/**
 * Makes hidden damage show. Each server restarts in turn, and then each replica leads once and is read.
 *
 * The invariants see those reads. The replica that served the least is left as the leader, so the final
 * reads count what it lacks.
 */

import { SERVERS } from "../../faults/targets.ts";
import { createAdmin } from "../../model/clients/admin/admin.ts";
import type { Admin, ConsumerRecord } from "../../model/clients/api.ts";
import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import {
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  parseDuration,
} from "../../sim/index.ts";
import { type AdminOperation, perform } from "../../workloads/admin.ts";
import { consumeWorkload } from "../../workloads/consume.ts";
import { HistoryRecorder } from "../../workloads/history-recorder.ts";
import { ReaderProgress } from "../../workloads/reader-progress.ts";
import { operatorOptions } from "../assemble/clients.ts";
import type { Assembly } from "../assembly.ts";
import { restart } from "./needed-restarts.ts";

type Polled = ConsumerRecord<string | null, string | null>;

/** What one replica served. Compaction lowers `count`, but keeps the latest record of each key. */
interface Reading {
  readonly broker: number;
  /** The sum of the offsets that follow each key's latest record. */
  readonly latest: number;
  readonly count: number;
}

const ELECTION_RETRY = 100 * MILLISECOND;
/** A reader that gets no record for as long as a request may take is not merely slow. */
const STUCK_AFTER: Micros = CONSUMER_DEFAULTS["request.timeout.ms"] * MILLISECOND;

export class ReplicaTour {
  readonly #parts: Assembly;
  readonly #converges: () => boolean;
  readonly #readings = new Map<PartitionView, Reading[]>();
  #admin: Admin | null = null;
  #reads = 0;

  /** `converges` waits for the cluster, and reports it if that is in vain. */
  constructor(parts: Assembly, converges: () => boolean) {
    this.#parts = parts;
    this.#converges = converges;
  }

  run(): void {
    const { world, view, overlap } = this.#parts;
    // A restart could end a hanging transaction, which the final reads are to report.
    const isReadable = this.#read([]);
    overlap?.close();
    if (!isReadable) return;
    for (const node of world.nodes.filter(
      ({ group, name }) => SERVERS.includes(group) && !view.lost.has(name),
    )) {
      restart(world, node);
      if (!this.#converges()) return;
    }
    // A reassignment, which changes the preferred leader, would wait for a lost replica.
    const partitions = [...view.topics.values()]
      .flat()
      .filter(({ assignment }) => !assignment?.replicas.some((id) => view.lost.broker(id)));
    for (;;) {
      if (!this.#read(partitions)) return;
      const unread = (partition: PartitionView): number | undefined =>
        partition.assignment?.replicas.find(
          (id) => !this.#readings.get(partition)?.some(({ broker }) => broker === id),
        );
      if (partitions.every((partition) => unread(partition) === undefined)) break;
      if (!this.#elect(partitions, unread)) return;
    }
    // The readings are newest first, so a tie needs no election.
    this.#elect(
      partitions,
      (one) =>
        this.#readings.get(one)?.sort((a, b) => a.latest - b.latest || a.count - b.count)[0]
          ?.broker,
    );
  }

  /**
   * Elects only the ISR members that lack committed records. Under a variant, no check of a replica's log
   * counts, so a follower that stays diverged would otherwise pass. A follower that differs only by having
   * what the leader has lost is not elected, because it would hide that loss.
   */
  electDiverged(): void {
    const { cluster, view, variant } = this.#parts;
    this.#elect([...view.topics.values()].flat(), ({ topic, partition, state }) => {
      const shadow = cluster.invariants?.shadow.partition(topic, partition);
      if (shadow === undefined || state === null) return undefined;
      const { log, end } = shadow.committed;
      const lacksRecords = (id: number): boolean =>
        !shadow.has(id, end) &&
        log.lackedFrom(shadow.deletedBelow, end, shadow.replica(id).log) < end;
      if (lacksRecords(state.leader)) return undefined;
      const diverged = state.isr.find((id) => lacksRecords(id) && !shadow.isLeaving(id));
      if (variant !== null && diverged !== undefined) variant.hasElectedDiverged = true;
      return diverged;
    });
  }

  /** Returns false if the tour cannot go on. */
  #elect(
    partitions: readonly PartitionView[],
    leaderOf: (partition: PartitionView) => number | undefined,
  ): boolean {
    const wanted = partitions.flatMap((partition) => {
      const leader = leaderOf(partition);
      return leader === undefined ? [] : { partition, leader };
    });
    const pending = (): typeof wanted =>
      wanted.filter(({ partition, leader }) => partition.state?.leader !== leader);
    if (pending().length === 0) return true;
    const control = { stopped: false };
    this.#onAdminNode((context) => {
      for (const { partition, leader } of pending())
        context.spawn("election", this.#handOver(context, partition, leader, control));
    });
    this.#runUntil(() => pending().length === 0);
    control.stopped = true;
    if (!this.#converges()) return false;
    const [missed] = pending();
    if (missed !== undefined)
      this.#parts.reporter.why ??= `b${missed.leader} could not be made the leader of ${missed.partition.name}, so its replica was not read`;
    return missed === undefined;
  }

  *#handOver(
    context: ProcessContext,
    view: PartitionView,
    leader: number,
    control: { readonly stopped: boolean },
  ): Flow<void> {
    const { clients, liveness, cluster } = this.#parts;
    const options = operatorOptions(clients, liveness.operations, cluster.view);
    this.#admin ??= createAdmin({ ...options, context, clientId: "admin" });
    const of = { topic: view.topic, partition: view.partition };
    while (!control.stopped && view.state?.leader !== leader) {
      const replicas = view.assignment?.replicas ?? [];
      const operation: AdminOperation =
        replicas[0] === leader
          ? { at: 0, kind: "elect", type: "preferred", of: [of] }
          : {
              at: 0,
              kind: "reassign",
              of,
              to: [leader, ...replicas.filter((id) => id !== leader)],
            };
      yield* perform(context, this.#admin, operation, options);
      yield* context.sleep(ELECTION_RETRY);
    }
  }

  /**
   * Reads the users' topics, and notes what the leaders of `noted` served. Kafka's own topics are read by
   * their coordinators. Returns false if the read got stuck.
   */
  #read(noted: readonly PartitionView[]): boolean {
    const { world, scenario, cluster, liveness } = this.#parts;
    const { view } = cluster;
    const partitions = liveness
      .partitions()
      .filter(({ topic, partition }) => !view.lost.blockageOf(view.partition(topic, partition)));
    const control = { stopped: false };
    const progress = new Map<string, number>();
    const keep: Polled[] = [];
    const reader = consumeWorkload({
      ...{ partitions, control, load: control, progress, keep },
      name: `replica-reader-${++this.#reads}`,
      firstProcess: 0,
      pollTimeoutMs: 100,
      reassignEveryMs: 0,
      final: true,
      countsHidden: true,
      config: { ...TIMEOUTS[scenario.timeouts].consumer, "isolation.level": "read_committed" },
      addresses: cluster.addresses,
      replaced: cluster.replaced,
      // These reads are no client's experience, so they stay out of the history.
      recorder: new HistoryRecorder(),
      readers: new ReaderProgress(),
    });
    if (partitions.length > 0) this.#onAdminNode(reader);
    let [polled, polledAt] = [0, world.now];
    const isComplete = this.#runUntil(() => {
      if (keep.length > polled) [polled, polledAt] = [keep.length, world.now];
      return partitions.every(
        ({ topic, partition }) =>
          (progress.get(`${topic}-${partition}`) ?? 0) >= liveness.readableEnd(topic, partition),
      );
    });
    control.stopped = true;
    for (const one of noted)
      this.#readings.set(one, [readingOf(one, keep), ...(this.#readings.get(one) ?? [])]);
    if (!isComplete && !this.#parts.reporter.stopped)
      this.#parts.unfinishedTourRead = world.now - polledAt < STUCK_AFTER ? "slow" : "stuck";
    return isComplete;
  }

  #onAdminNode(action: (context: ProcessContext) => void): void {
    this.#parts.admin.then(action, 1);
  }

  #runUntil(isDone: () => boolean): boolean {
    const { world, reporter, scenario } = this.#parts;
    const until = world.now + (parseDuration(scenario.converge) as Micros);
    world.runUntilCondition(() => reporter.stopped || isDone(), until);
    return !reporter.stopped && isDone();
  }
}

function readingOf({ topic, partition, state }: PartitionView, polled: readonly Polled[]): Reading {
  const own = polled.filter((record) => record.topic === topic && record.partition === partition);
  const ends = new Map(own.map(({ key, offset }) => [key, offset + 1]));
  const latest = [...ends.values()].reduce((sum, end) => sum + end, 0);
  return { broker: state?.leader ?? -1, latest, count: own.length };
}

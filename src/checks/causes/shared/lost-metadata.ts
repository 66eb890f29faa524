/**
 * Committed metadata that the KRaft quorum lost, because a disk ignored fsync or was wiped, or because the
 * only controller lost power [K-1].
 *
 * The checks of the metadata log are waived from then on. The checks that build on the metadata are waived
 * for the whole cluster only until every broker follows the new history. After that, the waiver remains for
 * partitions whose state was rolled back, and for others until they are in sync.
 */
import type { ForgottenMetadata } from "../../../observe/state/quorum-view.ts";
import { machineOf } from "../../invariants/shadow/machines.ts";
import type { Micros, ObservationOf, Waiver, Watch } from "../cause.ts";
import { QUORUM, time, UNFOUNDED } from "../cause.ts";
import { Disks } from "./disks.ts";
import { isInSync } from "./divergence.ts";

/** The cluster recovers from losing these records. It does not from losing a topic or a setting. */
const RECOVERABLE = [
  "NoOp",
  "LeaderChange",
  "PartitionChange",
  "RegisterBroker",
  "BrokerRegistrationChange",
];

export class LostMetadata {
  readonly #disk: "sound" | "faulty";
  readonly #context: Watch;
  /** By controller: when it last loaded its log. */
  readonly #loadedAt = new Map<number, Micros>();
  /** By broker: the metadata offset that it has applied. */
  readonly #applied = new Map<number, number>();
  /** Brokers that may have applied lost records. */
  readonly #misled = new Set<number>();
  /** Brokers whose registration was lost, until they register again. */
  readonly #unregistered = new Set<number>();
  #clusterWide: Waiver[] = [];
  #forgottenAt: Micros = -1;
  #isRecoverable = true;

  constructor(context: Watch, disk: "sound" | "faulty") {
    this.#disk = disk;
    this.#context = context;
    const { observers, shadow, waive } = context;
    const { quorum } = shadow.view;
    observers.on("MetadataLoaded", (o, node, at) => this.#loaded(o, node, at));
    quorum.onCommitted(({ records }, at) => {
      if (this.#unregistered.size === 0) return;
      for (const record of records) {
        if (record.type === "RegisterBroker") this.#unregistered.delete(record.brokerId);
      }
      this.#closeIfRecovered(at);
    });
    quorum.onForgotten((forgotten) => this.#forgotten(forgotten));
    observers.on("MetadataApplied", ({ broker, offset, prefixHash }, _node, at) => {
      this.#applied.set(broker, offset);
      if (this.#misled.size === 0 || quorum.endingAt(offset)?.prefixHash !== prefixHash) return;
      this.#misled.delete(broker);
      this.#closeIfRecovered(at);
    });
    // Leader epochs of such a partition are reused, so records of those epochs stay at risk.
    shadow.onStateWritten((partition, { undoes, at }) => {
      const cause = undoes === null ? undefined : this.#clusterWide.findLast(isInEffect);
      if (cause === undefined) return;
      const { because } = cause.extent;
      const epochs = undoes?.leaderEpoch ?? 0;
      waive({ at, because, partition, epochs, checks: UNFOUNDED });
    });
  }

  #loaded({ controller }: ObservationOf<"MetadataLoaded">, node: number, at: Micros): void {
    const { shadow, waive, use } = this.#context;
    const { quorum } = shadow.view;
    const before = this.#loadedAt.get(controller) ?? 0;
    this.#loadedAt.set(controller, at);
    const last = quorum
      .voter(controller)
      .lost.findLast((batch) => quorum.committed.includes(batch));
    if (last === undefined) return;
    const isSingle = (quorum.voterIds.length || quorum.voters.size) === 1;
    const [disks, name] = [use(Disks), machineOf(shadow, controller)];
    const ofDisk = disks.ofController(name, node, before, false);
    const failure = ofDisk ?? disks.ofController(name, node, before, isSingle);
    if (failure === null || (ofDisk === null) !== (this.#disk === "sound")) return;
    // Other voters restore what a majority still has. If the only voter loses the record that removed
    // another, it needs that one's vote and is refused it, so no leader is elected.
    const isForgotten = (): boolean => this.#forgottenAt >= at && !quorum.committed.includes(last);
    const isReached = (): boolean =>
      isForgotten() || (quorum.leader === null ? isSingle : !quorum.leader.has(last));
    const because = `${failure}; it restarted at ${time(at)} without committed metadata, which the quorum lost`;
    const extent = { at, because, isReached };
    // If no voter has it, the loss is certain before the election, whose epochs start again.
    const isGone = (): boolean => ![...quorum.voters.values()].some((voter) => voter.has(last));
    waive({ ...extent, isReached: () => isReached() || isGone(), checks: QUORUM });
    this.#clusterWide.push(waive({ ...extent, checks: UNFOUNDED }));
  }

  #forgotten({ lost, at }: ForgottenMetadata): void {
    this.#forgottenAt = at;
    const types = lost.flatMap(({ records }) => records.map(({ type }) => type));
    if (!types.every((type) => RECOVERABLE.includes(type))) this.#isRecoverable = false;
    for (const record of lost.flatMap(({ records }) => records)) {
      if (record.type === "RegisterBroker") this.#unregistered.add(record.brokerId);
    }
    const keptEnd = lost[0]?.baseOffset ?? 0;
    for (const broker of this.#context.shadow.nodes.keys()) {
      const applied = this.#applied.get(broker) ?? Number.POSITIVE_INFINITY;
      if (applied > keptEnd) this.#misled.add(broker);
    }
    this.#closeIfRecovered(at);
  }

  #closeIfRecovered(at: Micros): void {
    const { shadow, waive } = this.#context;
    const cause = this.#clusterWide.findLast(isInEffect);
    if (this.#misled.size + this.#unregistered.size > 0) return;
    if (!this.#isRecoverable || cause === undefined) return;
    for (const waiver of this.#clusterWide.filter(isInEffect)) waiver.close(at);
    this.#clusterWide = this.#clusterWide.filter(({ until }) => until > at);
    const extent = { at, because: cause.extent.because, checks: UNFOUNDED, untilInSync: true };
    for (const partition of shadow.partitions) {
      if (!isInSync(partition)) waive({ ...extent, partition });
    }
  }
}

function isInEffect({ extent }: Waiver): boolean {
  return extent.isReached?.(null) !== false;
}

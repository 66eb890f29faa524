/**
 * The waivers that are open, and the question whether one of them covers a finding.
 *
 * Each is opened when its fact happens, with what the fact can reach. A check that judges at once asks for a
 * waiver that is open now; one that judges the history, for one of the same life of the topic.
 */
import type { Micros } from "../../sim/index.ts";
import type { Finding } from "../finding.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import { beginsTopic, type PartitionGhost } from "../invariants/partition-ghost.ts";
import { aspectOf, OF_WHOLE_HISTORY } from "./groups-of-checks.ts";
import { type BugName, hasBug } from "./known-bugs.ts";
import { WAIVERS, type WaiverId, type WaiverRow } from "./table.ts";

/** A fact, what it can reach, and for how long. */
export type Extent = Fact & OneOf<Everything | Offsets | Scattered | Records> & Span;

/** A fact that reaches offsets of a partition. */
export type OffsetsReached = Fact & Offsets;

interface Fact {
  readonly at: Micros;
  /** Which nodes did what, and when, in words; by finding where it reaches many records. */
  readonly because: string | ((finding: Finding) => string);
  /** Not all that its row waives. */
  readonly checks?: readonly string[];
  /** Which of its row's bugs opened it, if not the first. */
  readonly bug?: BugName | undefined;
}

/** The whole cluster, or a whole partition. */
interface Everything {
  readonly partition?: PartitionGhost;
}

/** Offsets [from, to) of a partition; absent: from its begin on, without an end. */
interface Offsets {
  readonly partition: PartitionGhost;
  readonly from?: number;
  readonly to?: number;
  /** Only what was written in leader epochs up to this one. */
  readonly epochs?: number;
  /** Findings about one of these brokers only. */
  readonly brokers?: readonly number[];
  /**
   * `former`: of a replica that outlived its topic, which only readers of the deleted topic meet. `any`: a
   * reader's position, from which it may go on in a deleted topic, at a broker that still has that.
   */
  readonly readers?: "former" | "any";
}

/** These offsets of a partition only. */
interface Scattered {
  readonly partition: PartitionGhost;
  readonly offsets: { has(offset: number): boolean };
}

/** Records by value; with `from` also findings that name none of them, from that offset on. */
interface Records {
  readonly partition?: PartitionGhost;
  readonly records: { has(value: string): boolean };
  readonly from?: number;
  readonly to?: number;
}

/** Absent: until it is ended by who opened it. */
interface Span {
  readonly until?: Micros;
  /** Over as soon as all replicas are in sync again. */
  readonly untilWhole?: boolean;
  /** Whether it has come to that. */
  readonly isReached?: (partition: PartitionGhost | null) => boolean;
}

/** One of several shapes: what belongs to the others only is absent. */
type OneOf<U, K extends PropertyKey = U extends unknown ? keyof U : never> = U extends unknown
  ? U & { readonly [N in Exclude<K, keyof U>]?: undefined }
  : never;

export class Waiver {
  readonly id: WaiverId;
  readonly extent: Extent;
  /** Infinity while it is open. */
  until: Micros;
  readonly #checks: ReadonlySet<string>;

  constructor(id: WaiverId, extent: Extent) {
    this.id = id;
    this.extent = extent;
    this.until = extent.until ?? Number.POSITIVE_INFINITY;
    this.#checks = new Set(extent.checks ?? WAIVERS[id].waives);
  }

  /** The known bug behind this waiver, or undefined if the behavior is by design. */
  get bug(): BugName | undefined {
    const { bugs }: WaiverRow = WAIVERS[this.id];
    return this.extent.bug ?? bugs?.[0];
  }

  /** Ends the waiver at `at`, unless it ends earlier anyway. */
  close(at: Micros): void {
    this.until = Math.min(this.until, at);
  }

  because(finding: Finding): string {
    const { because } = this.extent;
    return typeof because === "string" ? because : because(finding);
  }

  waives({ check, excusedAs }: Pick<Finding, "check" | "excusedAs">): boolean {
    return this.#checks.has(check) || (excusedAs !== undefined && this.#checks.has(excusedAs));
  }

  /** Whether it reaches an offset, whatever is found there. */
  reaches(offset: number): boolean {
    const { from = 0, to = Number.POSITIVE_INFINITY, offsets } = this.extent;
    return from <= offset && offset < to && (offsets === undefined || offsets.has(offset));
  }

  /** Whether it is about a record of the finding itself, not only about its offset. */
  names({ record, others = [] }: Finding): boolean {
    const { records } = this.extent;
    if (records === undefined) return false;
    return (record !== undefined && records.has(record)) || others.some((one) => records.has(one));
  }

  /** Whether it counts for a check though it came after what that has found. */
  isLateFor(check: string): boolean {
    const { late = [] }: WaiverRow = WAIVERS[this.id];
    return late.includes(check);
  }

  covers(finding: Finding): boolean {
    const { check, offset, wentOnAt, writtenIn = -1 } = finding;
    const { records, brokers, from, epochs = writtenIn } = this.extent;
    const aspect = aspectOf(check);
    if (writtenIn > epochs) return false;
    if (brokers !== undefined) {
      const lacking = aspect === "difference" ? finding.brokers : finding.brokers?.slice(0, 1);
      if (!lacking?.some((id) => brokers.includes(id))) return false;
    }
    if (this.names(finding)) return true;
    if (records !== undefined && (aspect === "record" || from === undefined)) return false;
    if (aspect === "repeat" && wentOnAt !== undefined && !this.reaches(wentOnAt)) return false;
    return offset === undefined || this.reaches(offset);
  }
}

/** Of the rows. It decides who tells a finding, never whether there is an excuse. */
const ORDER = new Map(Object.keys(WAIVERS).map((id, index) => [id, index]));

export class Ledger {
  readonly #ghost: KafkaGhost;
  readonly #facts: ClusterFacts;
  readonly #listeners: ((waiver: Waiver) => void)[] = [];
  readonly #ofCluster: Waiver[] = [];
  readonly #ofPartition = new Map<PartitionGhost, Waiver[]>();

  constructor(ghost: KafkaGhost, facts: ClusterFacts) {
    this.#facts = facts;
    this.#ghost = ghost;
  }

  onOpen(listener: (waiver: Waiver) => void): void {
    this.#listeners.push(listener);
  }

  /** Opens a waiver. One for a bug that this cluster does not have covers nothing. */
  open(id: WaiverId, extent: Extent): Waiver {
    const waiver = new Waiver(id, extent);
    const { bug } = waiver;
    if (bug !== undefined && !hasBug(this.#facts, bug)) return waiver;
    for (const listener of this.#listeners) listener(waiver);
    const { partition } = extent;
    if (partition === undefined) this.#ofCluster.push(waiver);
    else {
      const known = this.#ofPartition.get(partition);
      if (known === undefined) this.#ofPartition.set(partition, [waiver]);
      else known.push(waiver);
    }
    return waiver;
  }

  /** All replicas of a partition are in sync again. */
  whole(partition: PartitionGhost, at: Micros): void {
    for (const waiver of this.#ofPartition.get(partition) ?? []) {
      if (waiver.extent.untilWhole) waiver.close(at);
    }
  }

  /** The first row that covers a finding; null: it is a violation. */
  find(finding: Finding): Waiver | null {
    const { check, offset, wentOnAt, topic, partition } = finding;
    const of =
      topic === undefined || partition === undefined
        ? null
        : this.#ghost.partition(topic, partition);
    const open = this.#openFor(finding, of);
    if (aspectOf(check) !== "skip" || offset === undefined || wentOnAt === undefined) {
      const covering = open.filter((waiver) => waiver.covers(finding));
      const isOwn = (waiver: Waiver) =>
        waiver.extent.brokers !== undefined || waiver.names(finding);
      // An unread record is blamed on a stall only if nothing explains why the record itself is gone.
      const isDirect = (waiver: Waiver) =>
        check !== "unseen" || waiver.waives({ check: "lost-write" });
      return first(covering.filter(isOwn)) ?? first(covering.filter(isDirect)) ?? first(covering);
    }
    // Each record that a reader left out must have its reason.
    const reasons = new Set<Waiver>();
    for (let between = offset + 1; between < wentOnAt; between++) {
      const reason = first(open.filter((waiver) => waiver.reaches(between)));
      if (reason === null) return null;
      reasons.add(reason);
    }
    return first([...reasons]);
  }

  #openFor(finding: Finding, partition: PartitionGhost | null): Waiver[] {
    const { check, life } = finding;
    const at = Math.min(finding.at, life?.until ?? finding.at);
    const isOver = OF_WHOLE_HISTORY.has(check);
    const latest = isOver ? (life?.until ?? Number.POSITIVE_INFINITY) : at;
    const born = partition === null ? 0 : bornAt(partition, life?.from ?? at);
    const own = partition === null ? [] : (this.#ofPartition.get(partition) ?? []);
    return own.concat(this.#ofCluster).filter((waiver) => {
      const { extent, until } = waiver;
      if (!waiver.waives(finding) || extent.isReached?.(partition) === false) return false;
      if (extent.partition !== undefined && extent.at < born) return false;
      const isKnown = extent.at <= finding.at;
      if (extent.readers === "former") return isKnown && life != null && life.until !== null;
      const isLate = waiver.isLateFor(check) || (extent.readers === "any" && isKnown);
      return (isLate || extent.at <= latest) && until >= at;
    });
  }
}

/** Of the first row; of several of one row the newest. */
function first(waivers: readonly Waiver[]): Waiver | null {
  let best: Waiver | null = null;
  const rank = ({ id }: Waiver) => ORDER.get(id) ?? 0;
  for (const waiver of waivers) if (best === null || rank(waiver) <= rank(best)) best = waiver;
  return best;
}

/** When the topic was created that there was at a time: a deleted one had the same offsets [C-28]. */
export function bornAt({ writes }: PartitionGhost, at: Micros): Micros {
  return writes.findLast((write) => write.at <= at && beginsTopic(write))?.at ?? 0;
}

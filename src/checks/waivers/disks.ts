/**
 * What may have shortened a log when it is loaded: a power failure, a wiped disk, one that lied about fsync.
 * A process that is merely killed keeps its page cache [MOD-2].
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { formatTime, type Micros, type NodeObservation, type Observers } from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { Shortening } from "../invariants/partition-ghost.ts";

type BrokerStarting = Extract<KafkaObservation, { kind: "BrokerStarting" }>;
type PoweredOff = Extract<NodeObservation, { kind: "NodePoweredOff" }>;

/** As the fault injector states it; its own type lies on the same floor as the checks. */
export interface FaultFact {
  readonly kind: "FaultStarted" | "FaultEnded";
  readonly fault: { readonly kind: string };
  readonly targets: readonly string[];
}

interface Lie {
  readonly from: Micros;
  /** Infinity while it lasts. */
  to: Micros;
}

export class Disks {
  readonly #facts: ClusterFacts;
  /** The newest of each, by node id or by name such as `b1`, `zk2`. */
  readonly #powerOffs = new Map<number, { readonly at: Micros; readonly before: Micros }>();
  readonly #wipes = new Map<string, Micros>();
  /** All of them: a later one may come to a machine that is off already. */
  readonly #lies = new Map<string, Lie[]>();
  readonly #rot = new Map<string, Micros>();
  /** By broker: its log directories, and those that it lacks since a start. */
  readonly #directories = new Map<number, readonly string[]>();
  readonly #removed = new Map<number, { readonly at: Micros; readonly names: string }>();

  constructor(observers: Observers, facts: ClusterFacts) {
    this.#facts = facts;
    observers.on<FaultFact>("FaultStarted", ({ fault, targets }, _node, at) => {
      for (const target of targets) {
        if (fault.kind === "wipe-disk") this.#wipes.set(target, at);
        if (fault.kind === "bit-rot") this.#rot.set(target, at);
        if (fault.kind !== "lying-fsync") continue;
        const lies = this.#lies.get(target) ?? [];
        lies.push({ from: at, to: Number.POSITIVE_INFINITY });
        this.#lies.set(target, lies);
      }
    });
    observers.on<FaultFact>("FaultEnded", ({ fault, targets }, _node, at) => {
      if (fault.kind !== "lying-fsync") return;
      for (const target of targets) {
        const lie = this.#lies.get(target)?.at(-1);
        if (lie !== undefined) lie.to = at;
      }
    });
    observers.on<BrokerStarting>("BrokerStarting", ({ broker, directories = [] }, _node, at) => {
      const before = this.#directories.get(broker) ?? [];
      const removed = before.filter((name) => !directories.includes(name));
      if (removed.length > 0) this.#removed.set(broker, { at, names: removed.join(", ") });
      this.#directories.set(broker, directories);
    });
    observers.on<PoweredOff>("NodePoweredOff", (_o, node, at) => {
      this.#powerOffs.set(node, { at, before: this.#powerOffs.get(node)?.at ?? -1 });
    });
  }

  /**
   * Why a broker came back with less than it had when its log was loaded before; null when nothing happened
   * that may take records. Where every record is flushed, the disk must have lied [C-11].
   */
  ofBroker(broker: number, node: number, loss: Shortening, topic: string): string | null {
    const wipe = this.#wiped(`b${broker}`, loss.since);
    if (wipe !== null) return `the disk of broker ${broker} was wiped at ${formatTime(wipe)}`;
    const removal = this.removalOf(broker, loss.since);
    if (removal !== null) return removal;
    const at = this.#powerOff(node, loss.since);
    if (at !== null) {
      const words = `broker ${broker} lost power and unflushed records at ${formatTime(at)}`;
      const flushes = this.#facts.topics.find(({ name }) => name === topic)?.flushMessages === 1;
      const lie = this.#lie(`b${broker}`, node);
      if (!flushes) return words;
      if (lie !== null) {
        return `${words}, its disk having lied about fsync since ${formatTime(lie)}`;
      }
    }
    const rot = this.rotOf(broker);
    if (rot !== null && loss.reason.startsWith("damaged")) {
      return `the disk of broker ${broker} damaged what it held at ${formatTime(rot)}`;
    }
    if (loss.reason !== "compacted") return null;
    return (
      `compaction had left nothing of offsets ${loss.from} to ${loss.to - 1} in the log of broker ${broker}: ` +
      `when it started at ${formatTime(loss.at)}, its log ended at ${loss.from}`
    );
  }

  /** Which log directories a broker lacks since a start after `since`; null: none. */
  removalOf(broker: number, since: Micros): string | null {
    const removal = this.#removed.get(broker);
    if (removal === undefined || removal.at <= since) return null;
    return `${removal.names} was taken out of the log directories of broker ${broker}, which started without it at ${formatTime(removal.at)}`;
  }

  /** What was wrong with its disk, other than that it lost power; null: nothing. */
  failureOf(broker: number, node: number): string | null {
    const lie = this.#lie(`b${broker}`, node);
    if (lie !== null)
      return `the disk of broker ${broker} lied about fsync from ${formatTime(lie)} on`;
    const rot = this.rotOf(broker);
    if (rot === null) return null;
    return `the disk of broker ${broker} damaged what it held at ${formatTime(rot)}`;
  }

  /** Why a machine may lack what it had synced; null: its disk has kept its word. */
  damageOf(name: string, node: number): string | null {
    const lie = this.#lie(name, node);
    if (lie !== null) return `the disk of ${name} lied about fsync from ${formatTime(lie)} on`;
    const rot = this.#rot.get(name);
    if (rot === undefined) return null;
    return `the disk of ${name} damaged what it held at ${formatTime(rot)}`;
  }

  /** When batches were damaged on the disk of a broker; null if none were. */
  rotOf(broker: number): Micros | null {
    return this.#rot.get(`b${broker}`) ?? null;
  }

  /** The same of a ZooKeeper server, which fsyncs before it answers [ZFS-1]. */
  ofServer(server: number, node: number, since: Micros): string | null {
    const wipe = this.#wiped(`zk${server}`, since);
    if (wipe !== null) {
      return `the disk of ZooKeeper server ${server} was wiped at ${formatTime(wipe)}`;
    }
    const at = this.#powerOff(node, since);
    const lie = this.#lie(`zk${server}`, node);
    if (at === null || lie === null) return null;
    return (
      `the disk of ZooKeeper server ${server} lied about fsync from ${formatTime(lie)} on, ` +
      `and it lost power at ${formatTime(at)}`
    );
  }

  /**
   * Why a controller came back with less metadata than it had: it flushes before it says what it has, but a
   * single one answers before it has flushed [KRA-3].
   */
  ofController(name: string, node: number, since: Micros, isSingle: boolean): string | null {
    const wipe = this.#wiped(name, since);
    if (wipe !== null) return `the disk of controller ${name} was wiped at ${formatTime(wipe)}`;
    const at = this.#powerOff(node, since);
    if (at === null) return null;
    const lie = this.#lie(name, node);
    if (lie === null) {
      if (!isSingle) return null;
      return `${name}, the only controller, lost power before it had flushed, at ${formatTime(at)}`;
    }
    return (
      `the disk of controller ${name} lied about fsync from ${formatTime(lie)} on, ` +
      `and it lost power at ${formatTime(at)}`
    );
  }

  #powerOff(node: number, since: Micros): Micros | null {
    const at = this.#powerOffs.get(node)?.at ?? -1;
    return at > since ? at : null;
  }

  /** Since when the disk lied that its last power failure exposed: what came before is long lost. */
  #lie(target: string, node: number): Micros | null {
    const { at = -1, before = -1 } = this.#powerOffs.get(node) ?? {};
    const lies = this.#lies.get(target) ?? [];
    return lies.findLast(({ from, to }) => from <= at && to >= before)?.from ?? null;
  }

  #wiped(target: string, since: Micros): Micros | null {
    const at = this.#wipes.get(target);
    return at === undefined || at <= since ? null : at;
  }
}

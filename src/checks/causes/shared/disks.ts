/**
 * Tracks the disk failures that can explain a shorter log: power loss, a wiped or removed disk,
 * ignored fsyncs and corruption. A process that is only killed keeps its page cache [MOD-2].
 */
import { type Context, type Micros, type Shortening, time } from "../cause.ts";

interface Lie {
  readonly from: Micros;
  /** Infinity while it lasts. */
  to: Micros;
}

export class Disks {
  /** Every power loss, by node ID. */
  readonly #powerOffs = new Map<number, readonly Micros[]>();
  /** The latest two starts, by node ID. */
  readonly #starts = new Map<number, { readonly latest: Micros; readonly previous: Micros }>();
  /** When a power loss last dropped any data, by node ID. */
  readonly #droppedAt = new Map<number, Micros>();
  /** The latest wipe, by a name such as `b1` or `zk2`. */
  readonly #wipes = new Map<string, Micros>();
  /** Every period is kept, because a later one may start while the machine is already off. */
  readonly #lies = new Map<string, Lie[]>();
  readonly #rot = new Map<string, Micros>();
  /** By broker: its log directories, and those that were missing at a restart. */
  readonly #directories = new Map<number, readonly string[]>();
  readonly #removed = new Map<number, { readonly at: Micros; readonly names: string }>();

  constructor({ observers, effectsOf }: Context) {
    observers.on("FaultStarted", ({ fault, targets }, _node, at) => {
      const { disk } = effectsOf(fault);
      for (const target of targets) {
        if (disk?.loses === "everything") this.#wipes.set(target, at);
        if (disk?.corrupts) this.#rot.set(target, at);
        if (!disk?.ignoresSyncs) continue;
        const lies = this.#lies.get(target) ?? [];
        lies.push({ from: at, to: Number.POSITIVE_INFINITY });
        this.#lies.set(target, lies);
      }
    });
    observers.on("FaultEnded", ({ fault, targets }, _node, at) => {
      if (!effectsOf(fault).disk?.ignoresSyncs) return;
      for (const target of targets) {
        const lie = this.#lies.get(target)?.at(-1);
        if (lie !== undefined) lie.to = at;
      }
    });
    observers.on("BrokerStarting", ({ broker, directories = [] }, _node, at) => {
      const before = this.#directories.get(broker) ?? [];
      const removed = before.filter((name) => !directories.includes(name));
      if (removed.length > 0) this.#removed.set(broker, { at, names: removed.join(", ") });
      this.#directories.set(broker, directories);
    });
    observers.on("NodeStarted", (_, node, at) => {
      this.#starts.set(node, { latest: at, previous: this.#starts.get(node)?.latest ?? -1 });
    });
    observers.on("NodePoweredOff", ({ losses }, node, at) => {
      if (losses.length > 0) this.#droppedAt.set(node, at);
      this.#powerOffs.set(node, [...(this.#powerOffs.get(node) ?? []), at]);
    });
  }

  /**
   * Why a broker has fewer records than before its restart, or null if no failure explains it.
   * Power loss explains the loss of a flushed record only on a disk that ignored fsync [C-11].
   */
  ofBroker(broker: number, node: number, loss: Shortening, wasFlushed: boolean): string | null {
    const wipe = this.wipeOf(broker, loss.since);
    if (wipe !== null) return wipe;
    const removal = this.removalOf(broker, loss.since);
    if (removal !== null) return removal;
    const at = this.#powerOff(node, loss.since);
    const rot = this.#rotBehind(loss, broker, node);
    const dropped = this.#droppedAt.get(node) ?? -1;
    const hasDropped = dropped >= Math.max(0, loss.since);
    // A power loss that dropped nothing only triggered the recovery that found a corrupt batch.
    if (at !== null && (hasDropped || rot === null)) {
      const cause = `broker ${broker} lost power and unflushed records at ${time(hasDropped ? dropped : at)}`;
      const lie = this.#lie(`b${broker}`, node);
      if (!wasFlushed) return cause;
      if (lie !== null) {
        return `${cause}, and its disk had lied about fsync since ${time(lie)}`;
      }
    }
    if (rot !== null) {
      return `the disk of broker ${broker} corrupted data at ${time(rot)}`;
    }
    if (loss.reason !== "compacted") return null;
    return (
      `compaction had removed offsets ${loss.from} to ${loss.to - 1} from the log of broker ${broker}, so ` +
      `its log ended at ${loss.from} when it restarted at ${time(loss.at)}`
    );
  }

  /** A recovery that a crash interrupted may have cut the corrupt batches already. */
  #rotBehind({ isDamaged, since }: Shortening, broker: number, node: number): Micros | null {
    const rot = this.rotOf(broker);
    if (rot === null || isDamaged === true) return rot;
    const interrupted = this.#starts.get(node)?.previous ?? -1;
    return interrupted > since && interrupted >= rot ? rot : null;
  }

  /** Describes the log directories that were removed from a broker after `since`, or returns null. */
  removalOf(broker: number, since: Micros): string | null {
    const removal = this.#removed.get(broker);
    if (removal === undefined || removal.at <= since) return null;
    return `broker ${broker} restarted without its log directory ${removal.names} at ${time(removal.at)}`;
  }

  /** Describes ignored fsyncs that the latest power loss, or any after `since`, exposed. */
  lieOf(broker: number, node: number, since?: Micros): string | null {
    const lie = this.#lie(`b${broker}`, node, since);
    if (lie === null) return null;
    return `the disk of broker ${broker} started to lie about fsync at ${time(lie)}`;
  }

  /** Describes a failure of the broker's disk other than power loss, or returns null. */
  failureOf(broker: number, node: number): string | null {
    const lie = this.lieOf(broker, node);
    if (lie !== null) return lie;
    const rot = this.rotOf(broker);
    if (rot === null) return null;
    return `the disk of broker ${broker} corrupted data at ${time(rot)}`;
  }

  /** Why a machine may lack data that it had synced, or null if its disk is healthy. */
  damageOf(name: string, node: number): string | null {
    const lie = this.#lie(name, node);
    if (lie !== null) return `the disk of ${name} started to lie about fsync at ${time(lie)}`;
    return this.#rotSince(name, 0);
  }

  /** Recovery takes a corrupt entry for a torn write, and ends the log there. */
  #rotSince(name: string, since: Micros): string | null {
    const at = this.#rot.get(name);
    return at === undefined || at < since
      ? null
      : `the disk of ${name} corrupted data at ${time(at)}`;
  }

  /** When the broker's disk last corrupted batches, or null if it never did. */
  rotOf(broker: number): Micros | null {
    return this.#rot.get(`b${broker}`) ?? null;
  }

  /** Why a ZooKeeper server lost transactions, although it syncs them before it responds [ZFS-1]. */
  ofServer(server: number, node: number, since: Micros): string | null {
    const wipe = this.wipedSince(`zk${server}`, since);
    if (wipe !== null) {
      return `the disk of ZooKeeper server ${server} was wiped at ${time(wipe)}`;
    }
    const at = this.#powerOff(node, since);
    const lie = this.#lie(`zk${server}`, node);
    if (at === null || lie === null) return this.#rotSince(`zk${server}`, since);
    return (
      `the disk of ZooKeeper server ${server} started to lie about fsync at ${time(lie)}, ` +
      `and the server lost power at ${time(at)}`
    );
  }

  /**
   * Why a controller restarted with less metadata. A voter flushes before it reports its log end,
   * but a single voter responds before it has flushed [KRA-3].
   */
  ofController(name: string, node: number, since: Micros, isSingle: boolean): string | null {
    const wipe = this.wipedSince(name, since);
    if (wipe !== null) return `the disk of controller ${name} was wiped at ${time(wipe)}`;
    const at = this.#powerOff(node, since);
    const rot = this.#rotSince(name, since);
    if (at === null || rot !== null) return rot;
    const lie = this.#lie(name, node);
    if (lie === null) {
      if (!isSingle) return null;
      return `${name}, the only controller, lost power at ${time(at)} before it had flushed`;
    }
    return (
      `the disk of controller ${name} started to lie about fsync at ${time(lie)}, ` +
      `and the controller lost power at ${time(at)}`
    );
  }

  #powerOff(node: number, since: Micros): Micros | null {
    const at = this.#powerOffs.get(node)?.at(-1) ?? -1;
    // A node can lose power in the instant in which it has started.
    return at >= Math.max(0, since) ? at : null;
  }

  /** The start of the ignored fsyncs that the latest power loss, or any after `since`, exposed. */
  #lie(target: string, node: number, since: Micros = Infinity): Micros | null {
    const powerOffs = this.#powerOffs.get(node) ?? [];
    const at = powerOffs.at(-1) ?? -1;
    const before = powerOffs.slice(0, -1).findLast((earlier) => earlier <= since) ?? -1;
    const lies = this.#lies.get(target) ?? [];
    return lies.findLast(({ from, to }) => from <= at && to >= before)?.from ?? null;
  }

  /** Describes the last wipe of a broker's disk, or returns null if that was not after `since`. */
  wipeOf(broker: number, since: Micros): string | null {
    const at = this.wipedSince(`b${broker}`, since);
    return at === null ? null : `the disk of broker ${broker} was wiped at ${time(at)}`;
  }

  /** When a node's disk was last wiped, or null if that was not after `since`. */
  wipedSince(target: string, since: Micros): Micros | null {
    const at = this.#wipes.get(target);
    return at === undefined || at <= since ? null : at;
  }
}

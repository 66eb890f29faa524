/** Counts the bytes that brokers copied or recovered although no rate of the scenario limited that work. */
import type { ClusterView, PartitionView } from "../../../observe/state/cluster-view.ts";
import type { HealthWatch } from "../../../observe/state/health.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { capacityOf } from "../../../scenario/cluster/capacity.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { Micros, PortDirection, SimNode, World } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import type { ReplicationStalls } from "../outages/replication-stalls.ts";
import { MODEST_BYTES_PER_SECOND, overtakenWork, type PlanStep, Stretch } from "./modest-pace.ts";
import { WriteRates } from "./write-rates.ts";

/** Work of one broker that would take longer on a real machine, because the scenario gives no rate for it. */
export interface UnlimitedWork {
  /** Such as `b2`. */
  readonly broker: string;
  /** A `move` fills a replica that a reassignment adds, and a `copy` any other that lags. */
  readonly kind: "copy" | "move" | "recovery";
  readonly bytes: number;
  /** True if the broker had restarted. */
  readonly isAfterRestart: boolean;
  /**
   * The topics with a partition that was in each of these states until the work was done. A partition is
   * `stalled` if its leader could not commit records that this broker lacked meanwhile. It is `behindCopy`
   * if the broker was in its ISR, and fetched it from the leader from which it copied.
   */
  readonly topics: {
    readonly [State in
      | "underReplicated"
      | "underMinIsr"
      | "offline"
      | "stalled"
      | "behindCopy"]: readonly string[];
  };
  /** The most bytes of it that one fetch response had. */
  readonly largestFetch: number;
  /** By broker that it relieves, the bytes that the load would add there during a move at 100 MB/s. */
  readonly growth?: { readonly [broker: string]: number };
  /** The first written fault or action that began while the work would still have run at 100 MB/s. */
  readonly overtakenBy?: string;
}

/** Less takes under a millisecond on any machine. */
const FEWEST_BYTES = 100_000;

type State = keyof UnlimitedWork["topics"];

interface Tally extends Omit<UnlimitedWork, "bytes" | "topics" | "growth" | "overtakenBy"> {
  readonly topics: { readonly [Name in State]: Set<string> };
  largestFetch: number;
  /** The brokers whose replicas a move removes. */
  readonly leaving: Set<number>;
}

/** The last fetch response with such work that a broker got from one leader. */
interface Fetch {
  readonly tally: Tally;
  readonly stretch: Stretch<Tally>;
  readonly at: Micros;
  readonly bytes: number;
}

interface Sources {
  readonly world: World;
  readonly view: ClusterView;
  readonly scenario: Scenario;
  /** Its measurements end when the trial itself restarts brokers to check them. */
  readonly health: Pick<HealthWatch, "measured">;
  readonly watch: { readonly stalls: ReplicationStalls };
}

export class UnlimitedWorkWatch {
  readonly #sources: Sources;
  readonly #tallies = new Map<string, Tally>();
  /** By node ID, oldest first. */
  readonly #stretches = new Map<number, Stretch<Tally>[]>();
  /** By broker and partition: the batches up to this offset are not in the broker's page cache. */
  readonly #oldUpTo = new Map<string, number>();
  /** By follower and leader. */
  readonly #fetches = new Map<number, Map<number, Fetch>>();
  readonly #writeRates = new WriteRates();

  constructor(sources: Sources) {
    this.#sources = sources;
    const { world, view } = sources;
    world.observers.on(
      "LogAppended",
      ({ asLeader, broker, topic, partition: index, batch }, id) => {
        const node = world.node(id);
        const { baseOffset } = batch;
        if (this.#isOld(node.name, topic, index, baseOffset))
          this.#oldUpTo.delete(replicaKey(node.name, topic, index));
        if (batch.existing === undefined)
          this.#writeRates.add(broker, batch.sizeInBytes, world.now);
        const partition = asLeader ? undefined : view.topics.get(topic)?.[index];
        if (partition?.state == null) return;
        const { isr, leader } = partition.state;
        if (batch.existing === undefined && isr.includes(broker)) {
          const last = this.#fetches.get(broker)?.get(leader);
          if (last?.stretch.lastsUntil(world.now)) last.tally.topics.behindCopy.add(topic);
          return;
        }
        if (this.#isOld(brokerName(leader), topic, index, baseOffset)) return;
        if (this.#isCopyLimited(node, broker, partition, leader)) return;
        const kind = partition.assignment?.addingReplicas.includes(broker) ? "move" : "copy";
        const tally = this.#count(node, broker, kind, batch.sizeInBytes, [partition]);
        if (tally === null) return;
        this.#noteFetch(tally, node, broker, leader, batch.sizeInBytes);
        for (const id of partition.assignment?.removingReplicas ?? []) tally.leaving.add(id);
      },
    );
    world.observers.onStep("OldRecordsRead", ({ topic, partition, offset }, id) => {
      const key = replicaKey(world.node(id).name, topic, partition);
      this.#oldUpTo.set(key, Math.max(offset, this.#oldUpTo.get(key) ?? 0));
    });
    world.observers.onStep("AppendBlocked", ({ time, bytesPerSecond }, id) => {
      const stretch = this.#stretches.get(id)?.at(-1);
      if (stretch?.to === world.now) stretch.awaitDisk(time, bytesPerSecond);
    });
    world.observers.onStep("RecoveredWithoutRate", ({ broker, bytes }, id) => {
      const own = [...view.topics.values()]
        .flat()
        .filter(({ assignment }) => assignment?.replicas.includes(broker));
      this.#count(world.node(id), broker, "recovery", bytes, own);
    });
  }

  /** Returns the largest first. `steps` returns those of the user's plan. */
  summary(steps: () => readonly PlanStep[]): UnlimitedWork[] {
    const stretches = [...this.#stretches.values()].flat();
    const totals = new Map<Tally, number>();
    for (const [tally, bytes] of stretches.flatMap((stretch) => stretch.unlimitedParts()))
      totals.set(tally, (totals.get(tally) ?? 0) + bytes);
    const large = [...totals].filter(([, bytes]) => bytes >= FEWEST_BYTES);
    if (large.length === 0) return [];
    this.#noteStalls();
    const overtaken = overtakenWork(stretches, steps());
    return large
      .sort(([, a], [, b]) => b - a)
      .map(([tally, bytes]) => {
        const { leaving, topics, ...rest } = tally;
        const { underReplicated, underMinIsr, offline, stalled, behindCopy } = topics;
        const overtakenBy = overtaken.get(tally);
        const growth = [...leaving].map((id): [string, number] => [
          brokerName(id),
          Math.round((this.#writeRates.bytesPerSecond(id) * bytes) / MODEST_BYTES_PER_SECOND),
        ]);
        return {
          ...rest,
          bytes: Math.round(bytes),
          topics: {
            underReplicated: [...underReplicated],
            underMinIsr: [...underMinIsr],
            offline: [...offline],
            stalled: [...stalled],
            behindCopy: [...behindCopy],
          },
          ...(growth.length > 0 && { growth: Object.fromEntries(growth) }),
          ...(overtakenBy !== undefined && { overtakenBy }),
        };
      });
  }

  /** A follower appends the batches of one response at the same time. */
  #noteFetch(tally: Tally, node: SimNode, broker: number, leader: number, size: number): void {
    const at = this.#sources.world.now;
    const fetches = getOrCreate(this.#fetches, broker, () => new Map<number, Fetch>());
    const last = fetches.get(leader);
    const bytes = size + (last?.at === at ? last.bytes : 0);
    const stretch = this.#stretches.get(node.id)?.at(-1) as Stretch<Tally>;
    fetches.set(leader, { tally, stretch, at, bytes });
    tally.largestFetch = Math.max(tally.largestFetch, bytes);
  }

  /** A leader also waits for a replica outside the ISR, or whose fetcher is busy with another partition. */
  #noteStalls(): void {
    const { world, view, watch } = this.#sources;
    for (const { name, topic } of [...view.topics.values()].flat())
      for (const { from, to, behind } of watch.stalls.of(name)) {
        const during = behind
          .flatMap(
            (broker) => this.#stretches.get(world.nodeNamed(brokerName(broker))?.id ?? -1) ?? [],
          )
          .filter((stretch) => stretch.from <= to && from < stretch.to);
        for (const [tally] of during.flatMap((stretch) => stretch.unlimitedParts()))
          tally.topics.stalled.add(topic);
      }
  }

  #isOld(broker: string, topic: string, partition: number, offset: number): boolean {
    if (this.#oldUpTo.size === 0) return false;
    return offset <= (this.#oldUpTo.get(replicaKey(broker, topic, partition)) ?? -1);
  }

  #isCopyLimited(
    follower: SimNode,
    broker: number,
    partition: PartitionView,
    leader: number,
  ): boolean {
    const { world, view } = this.#sources;
    const source = world.nodeNamed(brokerName(leader));
    if (source === undefined) return false;
    return (
      this.#hasRate(follower, "in") ||
      this.#hasRate(source, "out") ||
      world.network.link(source.id, follower.id).bytesPerSecond > 0 ||
      view.settings.throttleOn(broker, "follower", partition) !== null ||
      view.settings.throttleOn(leader, "leader", partition) !== null
    );
  }

  #hasRate(node: SimNode, direction: PortDirection): boolean {
    const { world, scenario } = this.#sources;
    return (
      capacityOf(scenario.capacity ?? {}, node, direction) !== undefined ||
      Number.isFinite(world.network.capacity?.port(node.id, direction).bytesPerSecond)
    );
  }

  #count(
    node: SimNode,
    broker: number,
    kind: UnlimitedWork["kind"],
    bytes: number,
    partitions: readonly PartitionView[],
  ): Tally | null {
    const { world, view, health } = this.#sources;
    if (health.measured({ from: 0, to: Infinity }).to < Infinity) return null;
    const isAfterRestart = node.incarnation > 1;
    const tally = getOrCreate(this.#tallies, `${broker} ${kind} ${isAfterRestart}`, () => ({
      broker: node.name,
      kind,
      isAfterRestart,
      topics: {
        underReplicated: new Set<string>(),
        underMinIsr: new Set<string>(),
        offline: new Set<string>(),
        stalled: new Set<string>(),
        behindCopy: new Set<string>(),
      },
      largestFetch: 0,
      leaving: new Set<number>(),
    }));
    const stretches = listOf(this.#stretches, node.id);
    if (!stretches.at(-1)?.lastsUntil(world.now)) stretches.push(new Stretch(world.now));
    stretches.at(-1)?.add(tally, bytes, world.now);
    for (const { topic, state } of partitions) {
      const others = state?.isr.filter((id) => id !== broker).length ?? 0;
      if (others === 0) tally.topics.offline.add(topic);
      else if (others < (view.settings.minIsrOn(broker, topic) ?? 1))
        tally.topics.underMinIsr.add(topic);
      if (others > 0 && kind !== "move") tally.topics.underReplicated.add(topic);
    }
    return tally;
  }
}

function replicaKey(broker: string, topic: string, partition: number): string {
  return `${broker} ${topic}-${partition}`;
}

/** Counts the bytes that brokers copied or recovered although no rate of the scenario limited that work. */
import type { ClusterView, PartitionView } from "../../../observe/state/cluster-view.ts";
import type { HealthWatch } from "../../../observe/state/health.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { capacityOf } from "../../../scenario/cluster/capacity.ts";
import { diskLimitsOf } from "../../../scenario/cluster/disks.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { PortDirection, SimNode, World } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";

/** Work of one broker that would take longer on a real machine, because the scenario gives no rate for it. */
export interface UnlimitedWork {
  /** Such as `b2`. */
  readonly broker: string;
  /** A `move` fills a replica that a reassignment adds, and a `copy` any other that lags. */
  readonly kind: "copy" | "move" | "recovery";
  readonly bytes: number;
  /** True if the broker had restarted. */
  readonly isAfterRestart: boolean;
  /** The topics with a partition that was in each of these states until the work was done. */
  readonly topics: {
    readonly [State in "underReplicated" | "underMinIsr" | "offline"]: readonly string[];
  };
}

/** Less takes under a millisecond on any machine. */
const FEWEST_BYTES = 100_000;

type State = keyof UnlimitedWork["topics"];

interface Tally extends Omit<UnlimitedWork, "bytes" | "topics"> {
  bytes: number;
  readonly topics: { readonly [Name in State]: Set<string> };
}

interface Sources {
  readonly world: World;
  readonly view: ClusterView;
  readonly scenario: Scenario;
  /** Its measurements end when the trial itself restarts brokers to check them. */
  readonly health: Pick<HealthWatch, "measured">;
}

export class UnlimitedWorkWatch {
  readonly #sources: Sources;
  readonly #tallies = new Map<string, Tally>();

  constructor(sources: Sources) {
    this.#sources = sources;
    const { world, view } = sources;
    world.observers.on(
      "LogAppended",
      ({ asLeader, broker, topic, partition: index, batch }, id) => {
        const partition = asLeader ? undefined : view.topics.get(topic)?.[index];
        if (partition?.state == null) return;
        if (batch.existing === undefined && partition.state.isr.includes(broker)) return;
        const node = world.node(id);
        if (this.#isCopyLimited(node, broker, partition, partition.state.leader)) return;
        const kind = partition.assignment?.addingReplicas.includes(broker) ? "move" : "copy";
        this.#count(node, broker, kind, batch.sizeInBytes, [partition]);
      },
    );
    world.observers.onStep("RecoveredWithoutRate", ({ broker, bytes }, id) => {
      const own = [...view.topics.values()]
        .flat()
        .filter(({ assignment }) => assignment?.replicas.includes(broker));
      this.#count(world.node(id), broker, "recovery", bytes, own);
    });
  }

  /** Returns the largest first. */
  summary(): UnlimitedWork[] {
    return [...this.#tallies.values()]
      .filter(({ bytes }) => bytes >= FEWEST_BYTES)
      .sort((a, b) => b.bytes - a.bytes)
      .map(({ topics: { underReplicated, underMinIsr, offline }, ...work }) => ({
        ...work,
        topics: {
          underReplicated: [...underReplicated],
          underMinIsr: [...underMinIsr],
          offline: [...offline],
        },
      }));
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
      Number.isFinite(diskLimitsOf(scenario, node.name)?.rate) ||
      Number.isFinite(world.network.capacity?.port(node.id, direction).bytesPerSecond)
    );
  }

  #count(
    node: SimNode,
    broker: number,
    kind: UnlimitedWork["kind"],
    bytes: number,
    partitions: readonly PartitionView[],
  ): void {
    const { view, health } = this.#sources;
    if (health.measured({ from: 0, to: Infinity }).to < Infinity) return;
    const isAfterRestart = node.incarnation > 1;
    const tally = getOrCreate(this.#tallies, `${broker} ${kind} ${isAfterRestart}`, () => ({
      broker: node.name,
      kind,
      bytes: 0,
      isAfterRestart,
      topics: {
        underReplicated: new Set<string>(),
        underMinIsr: new Set<string>(),
        offline: new Set<string>(),
      },
    }));
    tally.bytes += bytes;
    for (const { topic, state } of partitions) {
      const others = state?.isr.filter((id) => id !== broker).length ?? 0;
      if (others === 0) tally.topics.offline.add(topic);
      else if (others < (view.settings.minIsrOn(broker, topic) ?? 1))
        tally.topics.underMinIsr.add(topic);
      if (others > 0 && kind !== "move") tally.topics.underReplicated.add(topic);
    }
  }
}

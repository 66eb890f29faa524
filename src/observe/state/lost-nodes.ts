/** The nodes that are gone for good, and what the cluster cannot do without them. */
import {
  javaHash,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../model/protocol/internal-topics.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import type { BrokerView } from "./beliefs.ts";
import type { Ensemble } from "./ensemble.ts";
import { isElectable, type PartitionView } from "./partition-view.ts";
import type { QuorumView } from "./quorum-view.ts";
import type { SettingsView } from "./settings-view.ts";

interface Cluster {
  readonly ensemble: Ensemble;
  readonly quorum: QuorumView;
  readonly settings: SettingsView;
  readonly topics: ReadonlyMap<string, readonly PartitionView[]>;
  readonly deletions: ReadonlySet<string>;
  readonly isKRaft: boolean;
  readonly brokers: readonly (BrokerView | undefined)[];
}

export interface LostNode {
  readonly name: string;
  readonly at: Micros;
}

/** Why a partition takes no writes with acks=all, whatever the surviving brokers do. */
export type Blockage = "no-leader" | "too-few-replicas";

const REPLICATION_FACTORS = {
  [OFFSETS_TOPIC]: "offsets.topic.replication.factor",
  [TRANSACTIONS_TOPIC]: "transaction.state.log.replication.factor",
} as const;

export class LostNodes {
  /** By node ID, in the order in which they were lost. */
  readonly nodes = new Map<number, LostNode>();
  readonly #view: Cluster;

  constructor(observers: Observers, view: Cluster) {
    this.#view = view;
    observers.on("FaultStarted", ({ fault, targets: [name = ""] }, node, at) => {
      if (fault.isPermanent && !this.nodes.has(node)) this.nodes.set(node, { name, at });
    });
  }

  has(name: string): boolean {
    return this.nodes.size > 0 && [...this.nodes.values()].some((node) => node.name === name);
  }

  /** Returns undefined unless the broker is lost. */
  broker(id: number): LostNode | undefined {
    return this.nodes.size === 0 ? undefined : this.nodes.get(this.#view.brokers[id]?.node ?? -1);
  }

  survivorsAmong(brokers: readonly number[]): readonly number[] {
    return this.nodes.size === 0 ? brokers : brokers.filter((id) => !this.broker(id));
  }

  get brokers(): LostNode[] {
    return this.#brokerIds.flatMap((id) => this.broker(id) ?? []);
  }

  get hasAllBrokers(): boolean {
    return this.brokers.length > 0 && this.survivorsAmong(this.#brokerIds).length === 0;
  }

  /** The view lists a KRaft controller among the brokers once it has been elected. */
  get #brokerIds(): number[] {
    const { brokers, quorum } = this.#view;
    return brokers.flatMap((broker) => broker?.id ?? []).filter((id) => !quorum.voters.has(id));
  }

  /** The lost ZooKeeper servers or voters if the others are no majority, and otherwise none. */
  get majority(): LostNode[] {
    if (this.nodes.size === 0) return [];
    const { ensemble, quorum } = this.#view;
    const voters = [...quorum.voters.values()].filter(
      ({ id }) => quorum.voterIds.length === 0 || quorum.voterIds.includes(id),
    );
    const members = [...ensemble.servers.values(), ...voters];
    const lost = members.flatMap(({ node }) => this.nodes.get(node) ?? []);
    return 2 * lost.length >= members.length ? lost : [];
  }

  /** Returns null if the partition can do without the lost brokers. */
  blockageOf(partition: PartitionView): Blockage | null {
    const { topic, state, assignment, newestLeader } = partition;
    const replicas = assignment?.replicas ?? [];
    const survivors = this.survivorsAmong(replicas);
    const [survivor] = survivors;
    if (survivors.length === replicas.length) return null;
    if (survivor === undefined) return "no-leader";
    const { settings } = this.#view;
    if (state !== null && !survivors.some((id) => isElectable(state, id))) {
      const candidates = [...state.isr, ...(state.eligible ?? [])];
      // Without an ISR and eligible replicas, a KRaft controller waits for the last leader [ELR-5].
      const awaited = candidates.length > 0 ? candidates : [newestLeader?.broker ?? -1];
      const config = settings.everCommitted(survivor, topic).at(-1);
      if (awaited.some((id) => this.broker(id)) && !config?.["unclean.leader.election.enable"])
        return "no-leader";
    }
    const needed = Math.min(settings.minIsrOn(survivor, topic) ?? 1, replicas.length);
    return survivors.length < needed ? "too-few-replicas" : null;
  }

  /** The partitions that have a blockage. */
  get blocked(): PartitionView[] {
    if (this.nodes.size === 0) return [];
    return [...this.#view.topics.values()].flat().filter((one) => this.blockageOf(one) !== null);
  }

  /** With ZooKeeper, a deletion waits for every replica, and its topic stays without leaders meanwhile. */
  blocksDeletion(topic: string): boolean {
    const { deletions, topics, isKRaft } = this.#view;
    if (this.nodes.size === 0 || isKRaft || !deletions.has(topic)) return false;
    return (topics.get(topic) ?? []).some(({ assignment }) =>
      assignment?.replicas.some((id) => this.broker(id)),
    );
  }

  /** True if the lost brokers keep a group or a transactional ID from having a coordinator that can write. */
  blocksCoordinator(topic: keyof typeof REPLICATION_FACTORS, key: string): boolean {
    const partitions = this.#view.topics.get(topic) ?? [];
    const home = partitions[javaHash(key) % partitions.length];
    return home === undefined ? this.preventsCreation(topic) : this.blockageOf(home) !== null;
  }

  /** True if one of Kafka's own topics does not exist, and too few brokers are left for its replicas. */
  preventsCreation(topic: keyof typeof REPLICATION_FACTORS): boolean {
    const { topics, settings } = this.#view;
    const all = this.#brokerIds;
    const survivors = this.survivorsAmong(all);
    if (topics.has(topic) || survivors.length === all.length) return false;
    const properties = settings.propertiesOf(survivors[0] ?? -1);
    return survivors.length < (properties?.[REPLICATION_FACTORS[topic]] ?? 1);
  }
}

/** For example `b1 and b2 are gone for good`. */
export function goneForGood(nodes: readonly Pick<LostNode, "name">[]): string {
  const names = nodes.map(({ name }) => name);
  const last = names.pop();
  return names.length === 0
    ? `${last} is gone for good`
    : `${names.join(", ")} and ${last} are gone for good`;
}

/**
 * The controllers of KRaft in a virtual cluster: on machines of their own, or each in the process of a broker
 * (combined mode) [KRA-35].
 */
import { type BrokerOptions, kafkaBroker } from "../model/kafka/broker/broker.ts";
import type { Quorum } from "../model/kafka/broker/kraft/kraft-control-plane.ts";
import { kafkaCombined } from "../model/kafka/combined.ts";
import type { BrokerConfig } from "../model/kafka/config.ts";
import { kafkaController } from "../model/kafka/quorum-controller/quorum-controller.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import { controllerId, controllerName } from "../observe/state/roles.ts";
import type { NodeOptions, ProcessFactory, SimNode, World } from "../sim/index.ts";
import { supervise } from "./supervisor.ts";

export interface ControllersOptions {
  /** 0: the cluster has ZooKeeper. */
  readonly count: number;
  /** So many vote at first; absent: all. */
  readonly voters?: number | undefined;
  /** The first brokers, which are added next, are the controllers. */
  readonly combined?: boolean | undefined;
  readonly config: BrokerConfig;
  readonly replaced: ReplacedByVariant;
}

export class Controllers {
  readonly #quorum: Quorum | null;
  readonly #firstVoters: readonly number[];
  readonly #combined: boolean;
  /** Machines that are controllers and nothing else. */
  readonly nodes: readonly SimNode[];

  constructor(world: World, options: ControllersOptions) {
    const { count, voters = count, combined = false, config, replaced } = options;
    this.#combined = combined && count > 0;
    const first = world.nodes.length;
    const all = Array.from({ length: count }, (_, i) => {
      return { id: controllerId(i + 1), node: first + i };
    });
    this.#firstVoters = all.slice(0, voters).map(({ id }) => id);
    this.#quorum = count === 0 ? null : { clusterId: "cluster", voters: all };
    if (count > 0) supervise(world);
    this.nodes = this.#combined
      ? []
      : all.map(({ id }) =>
          world.addNode({
            name: controllerName(id),
            group: "controller",
            factory: kafkaController({ ...this.#known(id), config, replaced }),
          }),
        );
  }

  #known(id: number) {
    const { clusterId, voters } = this.#quorum as Quorum;
    return { id, clusterId, voters, firstVoters: this.#firstVoters };
  }

  /** Of the broker at a place, from 0: the controller that is in its process. */
  #within(place: number): number | null {
    return this.#combined ? (this.#quorum?.voters[place]?.id ?? null) : null;
  }

  /** How the machine of a broker is called as a controller. */
  alsoOf(place: number): Pick<NodeOptions, "also"> {
    const id = this.#within(place);
    return id === null ? {} : { also: { name: controllerName(id), group: "controller" } };
  }

  /** What runs on the machine of a broker. */
  processOf(place: number, broker: Omit<BrokerOptions, "quorum">): ProcessFactory {
    const id = this.#within(place);
    const { config, replaced } = broker;
    if (id !== null) return kafkaCombined({ ...this.#known(id), config, replaced }, broker);
    return kafkaBroker(this.#quorum === null ? broker : { ...broker, quorum: this.#quorum });
  }
}

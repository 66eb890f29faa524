/**
 * The KRaft controllers of a model cluster. They run on their own nodes, or inside the broker
 * processes in combined mode. [KRA-35]
 */
import { type BrokerOptions, kafkaBroker } from "../model/kafka/broker/broker.ts";
import type { Quorum } from "../model/kafka/broker/kraft/kraft-control-plane.ts";
import { kafkaCombined } from "../model/kafka/combined.ts";
import type { BrokerConfig } from "../model/kafka/config.ts";
import { kafkaController } from "../model/kafka/quorum-controller/quorum-controller.ts";
import { type ReplacedByVariant, replacedIn } from "../model/variants/registry.ts";
import { controllerId, controllerName } from "../observe/state/roles.ts";
import type { NodeOptions, ProcessFactory, SimNode, World } from "../sim/index.ts";
import { supervise } from "./supervisor.ts";

export interface ControllersOptions {
  /** 0 if the cluster uses ZooKeeper. */
  readonly count: number;
  /** How many controllers are voters initially. The default is all of them. */
  readonly voters?: number | undefined;
  /** True if the first brokers, which must be the next nodes added, are also the controllers. */
  readonly combined?: boolean | undefined;
  readonly config: BrokerConfig;
  readonly replaced: ReplacedByVariant;
}

export class Controllers {
  readonly #quorum: Quorum | null;
  readonly #firstVoters: readonly number[];
  readonly #combined: boolean;
  /** The dedicated controller nodes. */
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
    supervise(world);
    this.nodes = this.#combined
      ? []
      : all.map(({ id }) =>
          world.addNode({
            name: controllerName(id),
            group: "controller",
            factory: (context) =>
              kafkaController({
                ...this.#known(id),
                config,
                replaced: replacedIn(context, config, replaced),
              })(context),
          }),
        );
  }

  #known(id: number) {
    const { clusterId, voters } = this.#quorum as Quorum;
    return { id, clusterId, voters, firstVoters: this.#firstVoters };
  }

  /** The id of the controller that shares a process with the broker at index `place`, or null. */
  #within(place: number): number | null {
    return this.#combined ? (this.#quorum?.voters[place]?.id ?? null) : null;
  }

  /** The second name and group that a broker's node has as a controller in combined mode. */
  alsoOf(place: number): Pick<NodeOptions, "also"> {
    const id = this.#within(place);
    return id === null ? {} : { also: { name: controllerName(id), group: "controller" } };
  }

  /** The process to run on the node of the broker at index `place`. */
  processOf(place: number, broker: Omit<BrokerOptions, "quorum">, isNew: boolean): ProcessFactory {
    const id = this.#within(place);
    const { config, replaced } = broker;
    if (id !== null) return kafkaCombined({ ...this.#known(id), config, replaced }, broker);
    return kafkaBroker(
      this.#quorum === null ? broker : { ...broker, quorum: { ...this.#quorum, isNew } },
    );
  }
}

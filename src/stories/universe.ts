/**
 * One cluster of a story: its world, who plays which part, what everybody holds, and the clients.
 *
 * Brokers start one after the other, so that broker 1 is the controller and the words of a story stay
 * true under every seed; in KRaft controller 1 leads the others. Messages are checked (deep-frozen).
 */

import { Controllers } from "../cluster/controllers.ts";
import { parseTarget, resolveTarget, TargetError } from "../faults/targets.ts";
import type { ClusterAddresses } from "../model/clients/api.ts";
import { type BrokerConfig, brokerConfig } from "../model/kafka/config.ts";
import { InterBrokerChannel } from "../model/kafka/network/broker-channel.ts";
import { type ReplacedByVariant, replacedBy } from "../model/variants/registry.ts";
import { type ZooKeeperConfig, zooKeeperConfig } from "../model/zookeeper/config.ts";
import { zooKeeperServer } from "../model/zookeeper/server.ts";
import { ClusterView } from "../observe/state/cluster-view.ts";
import { GroupStates } from "../observe/state/group-states.ts";
import { controllerId, Roles } from "../observe/state/roles.ts";
import type { ApiName, RequestBody, ResponseBody } from "../protocol/apis.ts";
import {
  type Micros,
  type ProcessContext,
  type ProcessFactory,
  SECOND,
  type SimNode,
  World,
} from "../sim/index.ts";
import { StoryError } from "./arguments.ts";
import { Ledger } from "./ledger.ts";
import { Narrator } from "./narrator.ts";

export interface UniverseOptions {
  readonly seed: string;
  readonly brokers: number;
  /** So many more are there, and have never been started. */
  readonly spare?: number;
  readonly zookeeper: number;
  /** Of KRaft, in the place of ZooKeeper. */
  readonly controllers: number;
  /** So many of them vote at first. */
  readonly voters: number;
  /** The first brokers are controllers, too. */
  readonly combined: boolean;
  readonly variant: string | null;
  readonly config: Partial<BrokerConfig>;
  readonly zookeeperConfig: Partial<ZooKeeperConfig>;
}

/** An answer to a raw request: undefined until it is there, null when the connection was lost. */
export interface Outcome<A extends ApiName> {
  response: ResponseBody[A] | null | undefined;
}

const BOOT_LIMIT: Micros = 60 * SECOND;

export class Universe {
  readonly world: World;
  readonly view: ClusterView;
  readonly roles: Roles;
  readonly ledger: Ledger;
  readonly narrator: Narrator;
  readonly groups: GroupStates;
  readonly replaced: ReplacedByVariant;
  readonly addresses: ClusterAddresses;
  readonly zooKeepers: SimNode[] = [];
  readonly controllers: readonly SimNode[];
  readonly brokers: SimNode[] = [];
  /** By name; `clients.ts` knows more of each type. */
  readonly clients = new Map<string, { readonly type: string }>();
  /** Raw requests whose answers nobody has told yet. */
  readonly waiting: { readonly what: string; readonly answer: () => string | null }[] = [];
  /** Undoes what cuts and rules broke; `whom`: whose links a command said it breaks. */
  repairs: { readonly whom: string | null; readonly undo: () => void }[] = [];
  /** States that `show states` has told, by partition. */
  readonly reported = new Map<string, number>();
  /** Settings of single brokers, which count from their next start. */
  readonly ownConfig = new Map<number, Partial<BrokerConfig>>();
  readonly #spare: number;
  #probe: ProcessContext | null = null;

  constructor(options: UniverseOptions) {
    const asserts = options.variant === null;
    const world = new World({ seed: options.seed, checked: true, asserts });
    this.world = world;
    this.view = new ClusterView(world.observers);
    this.roles = new Roles(world, this.view);
    this.ledger = new Ledger(world, this.view);
    this.narrator = new Narrator(world);
    this.groups = new GroupStates(world.observers);
    this.replaced = replacedBy(options.variant);
    const ensemble: { id: number; node: number }[] = [];
    for (let id = 1; id <= options.zookeeper; id++) ensemble.push({ id, node: id - 1 });
    const config = zooKeeperConfig(options.zookeeperConfig);
    for (const { id } of ensemble) {
      const factory = zooKeeperServer({ id, ensemble, config, replaced: this.replaced });
      this.zooKeepers.push(world.addNode({ name: `zk${id}`, group: "zookeeper", factory }));
    }
    const ofBrokers = brokerConfig(options.config);
    const { controllers: count, voters, combined } = options;
    const controllers = new Controllers(world, {
      ...{ count, voters, combined },
      config: ofBrokers,
      replaced: this.replaced,
    });
    const first = world.nodes.length;
    this.#spare = options.spare ?? 0;
    const brokers = options.brokers + this.#spare;
    this.addresses = {
      nodeOf: (id) => (id >= 1 && id <= brokers ? first + id - 1 : undefined),
      bootstrap: Array.from({ length: options.brokers }, (_, i) => first + i),
    };
    for (let id = 1; id <= brokers; id++) {
      const factory = (context: ProcessContext) =>
        controllers.processOf(id - 1, {
          id,
          rack: null,
          config: brokerConfig({ ...options.config, ...this.ownConfig.get(id) }),
          zookeeperServers: ensemble.map(({ node }) => node),
          addresses: this.addresses,
          replaced: this.replaced,
        })(context);
      const also = controllers.alsoOf(id - 1);
      this.brokers.push(world.addNode({ name: `b${id}`, group: "broker", ...also, factory }));
    }
    this.controllers = world.nodesOf("controller");
  }

  /** Starts everything, in order. */
  boot(): void {
    const { world } = this;
    if (this.controllers.length > 0) this.#startControllers();
    else {
      for (const node of this.zooKeepers) world.start(node);
      this.until(() => this.roles.zooKeeperLeader() !== null, BOOT_LIMIT, "ZooKeeper serves");
    }
    world.runUntil(world.now + SECOND);
    this.brokers.slice(0, this.brokers.length - this.#spare).forEach((node, i) => {
      world.start(node);
      this.until(() => this.view.liveBrokers.has(i + 1), BOOT_LIMIT, `${node.name} registers`);
    });
    if (this.brokers.length === 0) return;
    this.until(() => this.roles.controller() !== null, BOOT_LIMIT, "a controller is elected");
    world.runUntil(world.now + SECOND);
    this.#startProbe();
  }

  /** The first one stands for election before the others are there. */
  #startControllers(): void {
    const { world, view, controllers } = this;
    const [first, ...others] = controllers as [SimNode, ...SimNode[]];
    world.start(first);
    const stands = () => view.quorum.voter(controllerId(1)).role !== "unattached";
    this.until(stands, BOOT_LIMIT, `${first.name} stands for election`);
    for (const node of others) world.start(node);
    this.until(() => this.roles.controller() !== null, BOOT_LIMIT, "a controller is elected");
  }

  #startProbe(): void {
    const probe = this.addClient("probe", (context) => {
      this.#probe = context;
      return {};
    });
    this.world.start(probe);
  }

  /** The time on the wall where requests by hand come from. */
  get wallMillis(): number {
    return (this.#probe as ProcessContext).wallMillis();
  }

  addClient(name: string, factory: ProcessFactory): SimNode {
    return this.world.addNode({ name, group: "client", factory });
  }

  run(time: Micros): void {
    this.world.runUntil(this.world.now + time);
  }

  /** Throws StoryError if it takes longer than `limit`. */
  until(condition: () => boolean, limit: Micros, what: string): void {
    this.world.runUntilCondition(condition, this.world.now + limit);
    if (!condition()) throw new StoryError(`it did not come to pass: ${what}`);
  }

  /** Nodes of a target expression. Throws StoryError when nobody is meant. */
  nodes(text: string): SimNode[] {
    try {
      const known = this.world.nodeNamed(text);
      const nodes =
        known !== undefined
          ? [known]
          : resolveTarget(
              parseTarget(text),
              this.world,
              this.roles,
              this.world.random.stream("story"),
            );
      if (nodes.length === 0) throw new StoryError(`nobody is ${text}`);
      return nodes;
    } catch (error) {
      if (error instanceof TargetError) throw new StoryError(error.message);
      throw error;
    }
  }

  /** The broker id of a target that is one broker. */
  brokerId(text: string): number {
    const [node] = this.nodes(text);
    const index = this.brokers.indexOf(node as SimNode);
    if (index < 0) throw new StoryError(`${text} is no broker`);
    return index + 1;
  }

  /** The broker that takes the requests of administrators: the controller, or in KRaft anybody. */
  get administrator(): number {
    if (this.controllers.length === 0) return this.brokerId("controller");
    return 1 + this.brokers.findIndex(({ running }) => running);
  }

  /** Sends a raw request, as a client would that knows nothing of metadata. */
  send<A extends ApiName>(broker: number, api: A, body: RequestBody[A], timeoutMs = 60_000) {
    const outcome: Outcome<A> = { response: undefined };
    const probe = this.#probe;
    if (probe === null) throw new StoryError("there are no brokers to ask");
    // Each over a connection of its own: a request that has to wait blocks later ones [MOD-5].
    const channel = new InterBrokerChannel(probe, this.addresses, broker, "probe");
    probe.enter(() => {
      channel.send(api, body, timeoutMs, (response) => {
        outcome.response = response;
      });
    });
    return outcome;
  }

  /** Sends a raw request and waits for the answer; null when there is none within `limit`. */
  ask<A extends ApiName>(
    broker: number,
    api: A,
    body: RequestBody[A],
    limit: Micros = 5 * SECOND,
  ): ResponseBody[A] | null {
    const outcome = this.send(broker, api, body);
    const answered = () => outcome.response !== undefined;
    this.world.runUntilCondition(answered, this.world.now + limit);
    return outcome.response ?? null;
  }
}

/** `orders` is `orders-0`. */
export function readPartition(text: string): { topic: string; partition: number; name: string } {
  const match = /^([A-Za-z0-9._]+)(?:-(\d+))?$/.exec(text);
  if (match === null) throw new StoryError(`expected a partition such as orders-0, not "${text}"`);
  const topic = match[1] as string;
  const partition = Number(match[2] ?? 0);
  return { topic, partition, name: `${topic}-${partition}` };
}

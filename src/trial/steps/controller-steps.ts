/** The steps in which the controller changes, and the former one's requests arrive late. */
import { CONTROLLER } from "../../model/kafka/zookeeper/paths.ts";
import {
  type HeldMessage,
  MILLISECOND,
  type Micros,
  SECOND,
  type SimNode,
} from "../../sim/index.ts";
import { modelZnodeClients, type ZnodeLibrary } from "../../workloads/znodes/library.ts";
import { REACTION_TIME, type Route, type Script } from "./message-gate.ts";
import type { Stage } from "./stage.ts";

const ROLES = "LeaderAndIsr.request";

const SESSION_TIMEOUT_MS = 30_000;
const START_LIMIT: Micros = 90 * SECOND;
/** The other brokers cannot reach ZooKeeper during an election, so it has to be short. */
const ELECTION_LIMIT: Micros = 2 * SECOND;
/** Brokers have connected to a restarted KRaft controller by then. */
export const RECONNECT_TIME: Micros = 1500 * MILLISECOND;

export class ControllerSteps {
  readonly #stage: Stage;
  /** The ZooKeeper client that deposes the controller. It is null with KRaft. */
  readonly #operator: SimNode | null = null;
  #zooKeeper: ZnodeLibrary | null = null;
  /** By broker, the request that a former controller had in flight. */
  readonly #late = new Map<number, HeldMessage>();

  /** This adds a node, so only a trial that changes the controller may call it. */
  constructor(stage: Stage) {
    const { cluster } = stage.parts;
    this.#stage = stage;
    if (stage.isKRaft) return;
    const add = cluster.ensemble?.addClient ?? modelZnodeClients(stage.world, cluster.zooKeepers);
    this.#operator = add("operator", (_, library) =>
      library.open(SESSION_TIMEOUT_MS, (state) => {
        this.#zooKeeper = state === "connected" ? library : null;
      }),
    );
  }

  *setUp(): Script {
    if (this.#operator === null) return;
    this.#stage.world.start(this.#operator);
    yield* this.#stage.until(() => this.#zooKeeper !== null, START_LIMIT);
  }

  /** The new controller runs on the same node, so that a broker without metadata can still reach it. */
  *change(): Script<boolean> {
    const { view } = this.#stage.parts.cluster;
    const before = view.controllerEpoch;
    const hasChanged = (): boolean =>
      view.controllerEpoch !== before && view.activeController !== null;
    return yield* this.#stage.isKRaft ? this.#restart(hasChanged) : this.#depose(hasChanged);
  }

  lateMetadata(broker: number): boolean {
    const request = this.#late.get(broker);
    const isHeld = request !== undefined && this.#stage.held({ type: ROLES }).includes(request);
    if (isHeld) request.release();
    this.#late.delete(broker);
    return isHeld;
  }

  *#restart(hasChanged: () => boolean): Script<boolean> {
    const stage = this.#stage;
    const { cluster, injector } = stage.parts;
    const node = cluster.roles.controller();
    if (node === null) return false;
    const start = injector.applyUnrecorded({
      kind: "kill",
      at: 0,
      duration: null,
      target: node.name,
    });
    stage.discard({ to: node });
    stage.discard({ from: node });
    yield REACTION_TIME;
    start();
    const isElected = yield* stage.until(hasChanged, START_LIMIT);
    yield RECONNECT_TIME;
    return isElected;
  }

  /** Deletes the controller's znode, as an operator does to force an election. */
  *#depose(hasChanged: () => boolean): Script<boolean> {
    const stage = this.#stage;
    const { brokers, zooKeepers, view } = stage.parts.cluster;
    for (const broker of stage.replicas) {
      const request = stage.pending({ type: ROLES, to: stage.node(broker) });
      if (request !== undefined) this.#late.set(broker, request);
    }
    const spare = stage.node(stage.spareBroker);
    const rivals = [...view.liveBrokers.keys()].map((id) => stage.node(id));
    const routes = brokers
      .filter((from) => from !== spare && rivals.includes(from))
      .flatMap((from) => zooKeepers.map((to): Route => ({ from, to })));
    const ends = routes.map((route) => stage.hold(route));
    const request = { op: "delete", path: CONTROLLER, version: -1 } as const;
    this.#zooKeeper?.submit(request, { replied() {}, notified() {} });
    const isElected = yield* stage.until(hasChanged, ELECTION_LIMIT);
    for (const end of ends) end();
    for (const held of routes.flatMap((route) => stage.held(route))) held.release();
    yield 4 * REACTION_TIME;
    return isElected;
  }
}

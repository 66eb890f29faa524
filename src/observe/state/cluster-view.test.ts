import { beforeEach, describe, expect, it } from "vitest";
import { makeZxid, type Txn } from "../../model/zookeeper/txn.ts";
import { type Observation, World } from "../../sim/index.ts";
import { ClusterView } from "./cluster-view.ts";
import { Roles } from "./roles.ts";

let world: World;
let view: ClusterView;
let roles: Roles;
/** The log of the only ZooKeeper server in this test, and the epoch in which it leads. */
let zxids: number[];
let epoch: number;

beforeEach(() => {
  world = new World({ seed: "view" });
  for (const name of ["zk1", "zk2", "b1", "b2", "b3"]) {
    const group = name.startsWith("b") ? "broker" : "zookeeper";
    world.addNode({ name, group, factory: () => ({}) });
  }
  view = new ClusterView(world.observers);
  roles = new Roles(world, view);
  zxids = [];
  epoch = 1;
  for (const node of world.nodes) world.start(node);
});

const observe = (fact: object, name: string) =>
  world.observe(fact as Observation, world.nodeNamed(name)?.id ?? -1);

function commit(...txns: Txn[]): void {
  for (const txn of txns) {
    const index = zxids.length + 1;
    const zxid = makeZxid(epoch, index);
    zxids.push(zxid);
    const logged = { server: 1, zxid, prefixHash: zxid };
    observe({ kind: "ZkLogged", ...logged }, "zk1");
    observe({ kind: "ZkApplied", ...logged, txn, index }, "zk1");
  }
}

/** Simulates a wiped disk: the ensemble continues from the first `count` transactions. */
function forget(count: number): void {
  zxids.length = count;
  const lastZxid = zxids.at(-1) ?? 0;
  const end = { server: 1, lastZxid, prefixHash: lastZxid };
  observe({ kind: "ZkLogLoaded", ...end }, "zk1");
  observe({ kind: "ZkLeaderServing", ...end, epoch: ++epoch }, "zk1");
}

const create = (path: string, data: object): Txn => {
  const text = JSON.stringify(data);
  return { type: "create", path, data: text, ephemeralOwner: 0, parentCversion: 0 };
};
const write = (path: string, data: object, version: number): Txn => {
  return { type: "setData", path, data: JSON.stringify(data), version };
};

const TOPIC = "/brokers/topics/orders";
const STATE = `${TOPIC}/partitions/0/state`;
const topic = (...replicas: number[]) => ({ version: 3, partitions: { 0: replicas } });
const state = (leader: number, leaderEpoch: number, isr: readonly number[]) => {
  return { version: 1, leader, leader_epoch: leaderEpoch, controller_epoch: 1, isr };
};
const names = (nodes: readonly { name: string }[]) => nodes.map(({ name }) => name);

describe("committed state", () => {
  it("reports a partition's leader, ISR and replicas [ZK-20] [ZK-30]", () => {
    expect(roles.leader("orders", 0)).toBeNull();
    commit({ type: "multi", txns: [create(TOPIC, topic(2, 1, 3))] });
    commit(create(STATE, state(2, 0, [2, 1, 3])));
    expect(roles.leader("orders", 0)?.name).toBe("b2");
    expect(names(roles.replicas("orders", 0))).toEqual(["b2", "b1", "b3"]);
    commit(write(STATE, state(1, 1, [1, 3]), 1));
    expect(view.partition("orders", 0).state).toMatchObject({ leader: 1, partitionEpoch: 1 });
    expect(names(roles.isr("orders", 0))).toEqual(["b1", "b3"]);
    commit(write(STATE, state(-1, 2, [1]), 2));
    expect(roles.leader("orders", 0)).toBeNull();
    expect(roles.partitions()).toEqual([{ topic: "orders", partition: 0 }]);
    commit({ type: "delete", path: STATE }, { type: "delete", path: TOPIC });
    expect(roles.partitions()).toEqual([]);
    expect(view.partition("orders", 0).state).toBeNull();
  });

  it("reports the live brokers, and the controller once it knows of its election", () => {
    commit(create("/brokers/ids/2", {}), create("/controller", { brokerid: 2 }));
    expect([view.controller, roles.controller(), ...view.liveBrokers]).toEqual([2, null, 2]);
    observe({ kind: "ControllerElected", broker: 2, controllerEpoch: 1 }, "b2");
    expect(roles.controller()?.name).toBe("b2");
    commit({ type: "closeSession", session: 4, paths: ["/brokers/ids/2", "/controller"] });
    expect([view.controller, roles.controller(), ...view.liveBrokers]).toEqual([null, null]);
    observe({ kind: "ControllerElected", broker: 3, controllerEpoch: 2 }, "b3");
    observe({ kind: "ControllerResigned", broker: 2, controllerEpoch: 1 }, "b2");
    expect(roles.controller()?.name).toBe("b3");
    observe({ kind: "ControllerResigned", broker: 3, controllerEpoch: 2 }, "b3");
    expect(roles.controller()).toBeNull();
  });

  it("reverts when ZooKeeper loses transactions [C-1g]", () => {
    const changes: string[] = [];
    view.onState(({ state: now }, before, { restored }) => {
      changes.push(`${before?.leader} -> ${now?.leader}${restored ? " restored" : ""}`);
    });
    commit(create("/controller", { brokerid: 2 }), create(TOPIC, topic(2, 1, 3)));
    commit(create(STATE, state(2, 0, [2, 1, 3])));
    commit(write(STATE, state(3, 3, [3, 1]), 1), write(STATE, state(1, 4, [1]), 2));
    commit(create("/brokers/topics/payments", topic(3)));
    commit({ type: "closeSession", session: 4, paths: ["/controller"] });
    forget(3);
    expect(roles.partitions()).toEqual([{ topic: "orders", partition: 0 }]);
    expect(names(roles.isr("orders", 0))).toEqual(["b2", "b1", "b3"]);
    expect(roles.controller()?.name).toBe("b2");
    expect(changes.at(-1)).toBe("1 -> 2 restored");
    // The lost epochs are reused.
    commit(write(STATE, state(3, 1, [3]), 1));
    expect(roles.leader("orders", 0)?.name).toBe("b3");
  });

  it("reports a ZooKeeper leader only while that server runs and leads [ZAB-23]", () => {
    const serving = (name: string, server: number, epoch: number) =>
      observe({ kind: "ZkLeaderServing", server, epoch, lastZxid: 0, prefixHash: 0 }, name);
    serving("zk1", 1, 1);
    expect(roles.zooKeeperLeader()?.name).toBe("zk1");
    observe({ kind: "ZkStateChanged", server: 1, state: "LOOKING" }, "zk1");
    expect(roles.zooKeeperLeader()).toBeNull();
    serving("zk2", 2, 2);
    world.kill(world.node(1));
    expect(roles.zooKeeperLeader()).toBeNull();
    // Epochs restart after the disks are wiped.
    serving("zk1", 1, 1);
    expect(roles.zooKeeperLeader()?.name).toBe("zk1");
  });
});

describe("each node's local state", () => {
  const place = { topic: "orders", partition: 0 };
  const lead = (broker: number, leaderEpoch: number) => {
    const log = { logEndOffset: 7, highWatermark: 5 };
    const fact = { kind: "BecameLeader", broker, ...place, leaderEpoch, isr: [broker], ...log };
    observe(fact, `b${broker}`);
  };

  it("can differ from the committed state, as for a deposed leader that has not noticed", () => {
    commit(create(TOPIC, topic(2, 1)), create(STATE, state(1, 4, [1, 2])));
    observe({ kind: "BrokerStarting", broker: 1, clean: true }, "b1");
    lead(1, 4);
    commit(write(STATE, state(2, 5, [2]), 1));
    const orders = view.partition("orders", 0);
    expect(orders.state?.leader).toBe(2);
    expect(orders.replicas[1]).toMatchObject({ role: "leader", leaderEpoch: 4, highWatermark: 5 });
    expect(orders.newestLeader?.broker).toBe(1);
    lead(2, 5);
    expect(orders.newestLeader?.broker).toBe(2);
  });

  it("is lost with the process, except for the log", () => {
    observe({ kind: "BrokerStarting", broker: 1, clean: true }, "b1");
    observe({ kind: "BrokerRegistered", broker: 1, brokerEpoch: 1 }, "b1");
    lead(1, 4);
    const node = world.nodeNamed("b1")?.id as number;
    expect([view.lives[node], view.brokers[1]?.registered]).toEqual(["running", true]);
    world.kill(world.node(node));
    expect([view.lives[node], view.brokers[1]?.registered]).toEqual(["down", false]);
    const replica = view.partition("orders", 0).replicas[1];
    expect(replica).toMatchObject({ role: "none", leaderEpoch: 4, logEndOffset: 7 });
    observe({ kind: "BrokerStarting", broker: 1, clean: false }, "b1");
    expect(replica?.leaderEpoch).toBe(-1);
  });
});

/** Convergence, and the offsets that the final reads must reach. */

import { expect, test } from "vitest";
import { ClusterView } from "../observe/state/cluster-view.ts";
import { LostNodes } from "../observe/state/lost-nodes.ts";
import { type Observation, Observers, SECOND, World } from "../sim/index.ts";
import { HistoryRecorder } from "../workloads/history-recorder.ts";
import { convergence } from "./convergence.ts";
import { Liveness, pendingMetadata } from "./liveness.ts";

type Txn = { readonly type: string; readonly [field: string]: unknown };

const PLACE = { topic: "orders", partition: 0 } as const;

function liveness() {
  const world = new World({ seed: "1" });
  world.start(world.addNode({ name: "zk1", group: "zookeeper", factory: () => ({}) }));
  const own = new Liveness(world.nodes, new ClusterView(world.observers), new HistoryRecorder());
  const state = (observation: { kind: string; [field: string]: unknown }) =>
    world.observers.emit(observation as Observation, 0, 0);
  return { own, state, world };
}

test("final reads reach the log end of a new leader whose high watermark lags [REP-66]", () => {
  const { own, state } = liveness();
  expect(own.readableEnd("orders", 0)).toBe(0);
  const leads = { kind: "BecameLeader", broker: 1, ...PLACE, leaderEpoch: 7, isr: [1, 2] };
  state({ ...leads, logEndOffset: 450, highWatermark: 449 });
  expect(own.readableEnd("orders", 0)).toBe(450);
  state({ kind: "LogStartMoved", broker: 1, ...PLACE, logStartOffset: 450 });
  expect(own.readableEnd("orders", 0)).toBe(0);
});

test("the convergence limit starts once clocks that were set back have caught up [K-10]", () => {
  const judgedAfter = (by: number) => {
    const { own, state, world } = liveness();
    state({ kind: "QuorumClockSetBack", name: "ctl1", by: by * 1000 });
    const finding = convergence(world, own, "1m", () => false);
    return (finding?.at ?? 0) / SECOND;
  };
  expect([0, 50, 70].map(judgedAfter)).toEqual([60, 110, 60]);
});

test("a transaction that stays open after its timeout does not converge [TXN-30]", () => {
  const { world } = liveness();
  const held = new Set([{ id: "t", sends: [1], abortDueAt: 100 * SECOND }]);
  const pending = (except?: unknown) => (except ? null : { reason: "1 send has no outcome" });
  const onlyHeld = {
    held,
    pending,
    logEnds: () => new Map(),
    blockedFor: 0,
    heldUpUntil: 0,
  } as never;
  expect(convergence(world, onlyHeld, "1m", () => false)).toMatchObject({
    at: 160 * SECOND,
    observed: expect.stringMatching(/^the transaction of t timed out and is still open/),
  });
});

test("transactions that ZooKeeper lost are forgotten, and the next leader has the older state [C-1g]", () => {
  const { own, state } = liveness();
  const apply = (zxid: number, txn: Txn) => {
    state({ kind: "ZkLogged", server: 1, zxid, prefixHash: zxid });
    state({ kind: "ZkApplied", server: 1, zxid, txn, index: zxid, prefixHash: zxid });
  };
  const serve = (epoch: number, lastZxid: number) => {
    state({ kind: "ZkLogLoaded", server: 1, lastZxid, prefixHash: lastZxid });
    state({ kind: "ZkLeaderServing", server: 1, epoch, lastZxid, prefixHash: lastZxid });
  };
  const write = (type: "create" | "setData", path: string, data: object) =>
    ({ type, path, data: JSON.stringify(data) }) as const;
  const lead = (broker: number, leaderEpoch: number) =>
    state({
      kind: "BecameLeader",
      ...PLACE,
      broker,
      leaderEpoch,
      logEndOffset: 0,
      highWatermark: 0,
    });
  const topic = "/brokers/topics/orders";
  const path = `${topic}/partitions/0/state`;

  serve(1, 0);
  apply(1, write("create", "/controller", { brokerid: 1 }));
  apply(2, write("create", topic, { partitions: { 0: [1, 2] } }));
  apply(3, write("create", path, { leader: 1, leader_epoch: 0, isr: [1, 2] }));
  lead(1, 0);
  expect(own.pending()?.reason).toBe("b1 was elected controller but is not active");
  state({ kind: "ControllerElected", broker: 1, controllerEpoch: 1 });
  expect(own.pending()?.reason).toBe("b2 has not become a follower of orders-0");
  state({ kind: "BecameFollower", broker: 2, ...PLACE, leader: 1, leaderEpoch: 0 });
  expect(own.pending()).toBe(null);
  apply(4, { type: "closeSession", session: 7, paths: ["/controller"] });
  apply(5, write("setData", topic, { partitions: { 0: [1, 2, 3] }, adding_replicas: { 0: [3] } }));
  apply(6, write("setData", path, { leader: 2, leader_epoch: 4, isr: [2] }));
  lead(2, 4);
  apply(7, write("create", "/brokers/topics/payments", { partitions: { 0: [1] } }));
  expect(own.partitions()).toHaveLength(2);

  serve(2, 3);
  expect(own.partitions()).toEqual([PLACE]);
  // Broker 1 becomes leader in an epoch lower than the lost one.
  lead(1, 0);
  state({ kind: "BecameFollower", broker: 2, ...PLACE, leader: 1, leaderEpoch: 0 });
  expect(own.pending()).toBe(null);
});

test("a group may wait up to the poll interval for a member whose topic was deleted [GRP-80]", () => {
  const { own, state } = liveness();
  const outcome = () => ({});
  own.groups = {
    pending: () => null,
    rebalancesFor: 300 * SECOND,
    again: 0,
    settle: () => {},
    readerOf: () => null,
    outcome,
  };
  expect(own.blockedFor).toBe(0);
  const path = "/brokers/topics/orders";
  const data = JSON.stringify({ partitions: { 0: [1] } });
  const txns = [
    { type: "create", path, data },
    { type: "delete", path },
  ];
  for (const [i, txn] of txns.entries()) {
    const zxid = i + 1;
    state({ kind: "ZkLogged", server: 1, zxid, prefixHash: zxid });
    state({ kind: "ZkApplied", server: 1, zxid, txn, index: zxid, prefixHash: zxid });
  }
  expect(own.blockedFor).toBe(300 * SECOND);
});

test.each([
  ["is stuck below", 10, false],
  ["has only reached", 11, false],
  ["has passed", 12, true],
])(
  "a partition with a high watermark that %s an earlier log end",
  (_, highWatermark, converges) => {
    const partition = {
      state: { leader: 1, isr: [1] },
      assignment: { replicas: [1], addingReplicas: [], removingReplicas: [] },
      newestLeader: { broker: 1, highWatermark, logEndOffset: 20 },
    };
    const view = {
      planes: { inCharge: "zookeeper" },
      ensemble: { leader: 1 },
      controller: 1,
      activeController: 1,
      deletions: [],
      topics: new Map([["a", [partition]]]),
    };
    view.lost = new LostNodes(new Observers(), view);
    expect(pendingMetadata([], view, new Map([[partition, 11]])) === null).toBe(converges);
    expect(pendingMetadata([], view)?.reason).toContain("is below the log end offset 20");
  },
);

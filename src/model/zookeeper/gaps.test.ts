/** Known weaknesses of real ZooKeeper that the model must reproduce. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../sim/index.ts";
import { nodeOf, writeHistory } from "./testing/disk.ts";
import { Ensemble } from "./testing/ensemble.ts";
import { makeZxid as z } from "./txn.ts";

const LOG = [z(5, 1), z(5, 2), z(5, 3)];

/** Stopped servers with `LOG` in epoch 5. Server `ahead` has one more entry. */
function ensembleWith(ahead: number): Ensemble {
  const ensemble = new Ensemble({ start: false });
  for (const id of [1, 2, 3]) {
    const zxids = id === ahead ? [...LOG, z(5, 4)] : LOG;
    writeHistory(ensemble.node(id), { currentEpoch: 5, zxids });
  }
  return ensemble;
}

function untilState(ensemble: Ensemble, id: number, state: string): void {
  const reached = () => ensemble.server(id).state === state;
  ensemble.world.runUntilCondition(reached, ensemble.world.now + 60 * SECOND);
  expect(ensemble.server(id).state).toBe(state);
}

function looked(ensemble: Ensemble, id: number): number {
  const facts = ensemble.of("ZkStateChanged").filter(({ server }) => server === id);
  return facts.filter(({ state }) => state === "LOOKING").length;
}

describe("known weaknesses of ZooKeeper", () => {
  it("a leader without a quorum keeps later-truncated transactions in its snapshot [ZAB-24]", () => {
    const ensemble = ensembleWith(1);
    const { world } = ensemble;
    for (const id of [1, 2]) world.start(ensemble.node(id));
    untilState(ensemble, 1, "LEADING");
    // No follower has connected yet.
    const heal = ensemble.partition([0], [1, 2]);
    world.start(ensemble.node(3));
    expect(ensemble.runUntilServing(1)).not.toBe(1);
    heal();
    ensemble.runUntilServing(2);
    const kept = { server: 1, from: z(5, 3), upTo: z(5, 4) };
    expect(ensemble.of("ZkUncommittedKept")).toEqual([expect.objectContaining(kept)]);
    const has = (id: number) =>
      ensemble.server(id).database.tree.get(nodeOf(z(5, 4))) !== undefined;
    expect([1, 2, 3].map(has)).toEqual([true, false, false]);
    expect(ensemble.server(1).database.lastLoggedZxid).toBe(z(5, 3));
    // The extra znode survives a restart and later writes.
    const client = ensemble.client([1, 2]);
    client.run((zookeeper) => zookeeper.create("/new", "", "persistent"));
    ensemble.run(1);
    world.kill(ensemble.node(1));
    world.start(ensemble.node(1));
    ensemble.runUntilServing(2);
    expect(has(1)).toBe(true);
    const hashes = [1, 2, 3].map((id) => ensemble.server(id).database.lastLoggedHash);
    expect(new Set(hashes).size).toBe(1);
  });

  it("a leader exits if writing its first snapshot fails [ZAB-24]", () => {
    const ensemble = ensembleWith(0);
    for (const id of [1, 2]) ensemble.world.start(ensemble.node(id));
    ensemble.runUntilServing(1);
    const { disk } = ensemble.node(2);
    disk.syncLatency = 20_000_000;
    ensemble.client([0, 1]).spawn((zookeeper) => zookeeper.create("/a", "", "persistent"));
    ensemble.run(0.5);
    // The snapshot is not on disk when the next epoch starts, and then all writes fail.
    ensemble.world.kill(ensemble.node(1));
    untilState(ensemble, 2, "LOOKING");
    ensemble.world.start(ensemble.node(1));
    untilState(ensemble, 2, "LEADING");
    ensemble.run(1);
    disk.failing = true;
    ensemble.run(30);
    expect(ensemble.node(2).running).toBe(false);
  });

  it("a follower that is ahead of the leader is dropped, and the leader keeps its quorum [ZAB-12]", () => {
    const ensemble = ensembleWith(3);
    for (const id of [1, 2]) ensemble.world.start(ensemble.node(id));
    untilState(ensemble, 2, "LEADING");
    const heal = ensemble.partition([0], [1]);
    ensemble.world.start(ensemble.node(3));
    ensemble.run(1);
    expect(looked(ensemble, 3)).toBeGreaterThan(1);
    heal();
    expect(ensemble.runUntilServing(2)).toBe(2);
    expect(looked(ensemble, 2)).toBe(1);
    expect(ensemble.of("ZkTruncated")).toMatchObject([{ server: 3, to: z(5, 3) }]);
  });

  it("a commit between NEWLEADER and UPTODATE aborts the synchronization (ZOOKEEPER-4394) [ZAB-22]", () => {
    const ensemble = ensembleWith(0);
    for (const id of [1, 2]) ensemble.world.start(ensemble.node(id));
    ensemble.runUntilServing(1);
    // Sequential slow writes, which the third server logs more slowly than the others.
    ensemble.node(1).disk.syncLatency = 20_000;
    ensemble.node(3).disk.syncLatency = 30_000;
    ensemble.client([0, 1]).spawn(function* (zookeeper) {
      for (let i = 0; i < 100; i++) yield* zookeeper.create(`/${i}`, "", "persistent");
    });
    ensemble.run(0.1);
    ensemble.world.start(ensemble.node(3));
    ensemble.runUntilServing(2);
    expect(looked(ensemble, 3)).toBeGreaterThan(1);
    ensemble.run(5);
    const logged = [1, 2, 3].map((id) => ensemble.server(id).database.lastLoggedHash);
    expect(new Set(logged).size).toBe(1);
  });

  it("a leader that wrote nothing is ahead of its followers by its epoch, and wins again [FLE-1]", () => {
    const ensemble = ensembleWith(0);
    for (const id of [1, 2]) ensemble.world.start(ensemble.node(id));
    expect(ensemble.runUntilServing(1)).toBe(2);
    ensemble.world.start(ensemble.node(3));
    ensemble.runUntilServing(2);
    for (const id of [1, 3]) ensemble.world.kill(ensemble.node(id));
    untilState(ensemble, 2, "LOOKING");
    for (const id of [1, 3]) ensemble.world.start(ensemble.node(id));
    expect(ensemble.runUntilServing(2)).toBe(2);
  });
});

import { expect, it } from "vitest";
import { MILLISECOND, SECOND, World } from "./index.ts";

const BYTES = { name: "bytes", typeOf: () => "data", sizeOf: (size) => size, digest: () => 0 };

/** Node 0 accepts with a window of 100,000 bytes, and a round trip takes 20 ms. */
function network() {
  const world = new World({ seed: "1", latency: { minimum: 10 * MILLISECOND, tail: 0 } });
  const arrivals = [];
  const factory = (context) => {
    const onMessage = () => arrivals.push(Math.round((world.now - SECOND) / MILLISECOND));
    context.listen(BYTES, () => ({ onMessage, onClose() {} }));
    return {};
  };
  const nodes = [0, 1, 2].map((i) => world.addNode({ name: `n${i}`, group: "server", factory }));
  for (const node of nodes) world.start(node);
  nodes[0].buffers.accepted = { receive: 50_000 };
  /** Each of the other nodes sends messages of these sizes. Returns when they arrive, in milliseconds. */
  const send = (...sizes) => {
    const connections = sizes.map((_, i) =>
      nodes[i + 1].context.connect(0, BYTES, { onMessage() {}, onClose() {} }),
    );
    world.runUntil(SECOND);
    for (const [i, own] of sizes.entries()) for (const size of own) connections[i].send(size);
    world.runUntil(100 * SECOND);
    return arrivals;
  };
  return { world, send };
}

it("costs nothing for messages that fit", () => {
  const { world, send } = network();
  expect(send([60_000, 40_000])).toEqual([10, 10]);
  expect(world.network.capacity).toBeNull();
});

it("takes a round trip for each further window, in one message or in many", () => {
  expect(network().send([100_001])).toEqual([30]);
  expect(network().send([1_000_000, 1])).toEqual([190, 210]);
  expect(network().send(Array(100).fill(10_000)).at(-1)).toBe(190);
});

it("is the smaller of the two buffers", () => {
  const { world, send } = network();
  world.node(1).buffers.opened = { send: 25_000 };
  expect(send([1_000_000], [1_000_000])).toEqual([190, 390]);
});

it("overlaps with a node's rate, and leaves the rest of that to other connections", () => {
  const slower = network();
  slower.world.network.limit(0, "in", 2_000_000);
  expect(slower.send([1_000_000])).toEqual([510]);
  const shared = network();
  shared.world.network.limit(0, "in", 5_000_000);
  shared.world.node(1).buffers.opened = { send: 10_000 };
  // The first takes 50 round trips at about 1 MB/s, which leaves 4 MB/s to the second.
  expect(shared.send([1_020_000], [995_000])).toEqual([260, 1_010]);
});

it("follows a change of the latency, and stands still on a broken path", () => {
  const { world, send } = network();
  const link = world.network.link(0, 1);
  link.extraLatency = { minimum: 980 * MILLISECOND, tail: 0 };
  world.at(2_010 * MILLISECOND, () => {
    link.extraLatency = null;
    world.network.capacity.shareIfWindowsWait();
    world.network.block(1, 0);
  });
  world.at(3_010 * MILLISECOND, () => world.network.unblock(1, 0));
  expect(send([1_000_000])).toEqual([2_170]);
});

/** A static group leader that rejoins after partitions were added. */
import { expect, it } from "vitest";
import { Stream } from "../testing/stream.ts";

const OF_GROUP = { broker: 1, home: 0, coordinatorEpoch: 0, group: "g", generation: 1 };
const member = (id: string) => ({ memberId: `${id}-1`, groupInstanceId: id, clientId: id });

/** No member reads orders-0, which was added after orders-1 and orders-2 were assigned. */
function clause(
  comesBack: string,
  change: { rebalance?: boolean; known?: boolean; recreated?: boolean; deposed?: boolean } = {},
) {
  const stream = new Stream().committed("a");
  const members = ["c1", "c2"].map(member);
  const topic = "orders";
  const partitions = [{ topic, partition: 1 }, ...(change.known ? [{ topic, partition: 0 }] : [])];
  stream.state({
    kind: "GenerationBegan",
    ...OF_GROUP,
    protocol: "range",
    leader: "c1-1",
    members,
  });
  stream.state({
    kind: "GroupAssigned",
    ...OF_GROUP,
    members: [
      { ...member("c1"), partitions },
      { ...member("c2"), partitions: [{ topic, partition: 2 }] },
    ],
  });
  if (change.deposed) {
    const emptied = { kind: "GenerationBegan", ...OF_GROUP, leader: null, members: [] };
    stream.state(emptied);
    stream.state({
      kind: "CoordinatorLoaded",
      broker: 2,
      partition: 0,
      leaderEpoch: 1,
      groups: ["g"],
      members: [[]],
    });
    stream.state(emptied);
  }
  stream.state({
    kind: "MemberRemoved",
    ...OF_GROUP,
    member: member(comesBack),
    reason: "replaced",
  });
  if (change.recreated) stream.recreated();
  if (change.rebalance) {
    stream.state({ kind: "RebalanceBegan", ...OF_GROUP, reason: "member joined", client: "c3" });
  }
  const observed = "nobody in group g reads orders-0";
  const what = { check: "Convergence", description: "it converges", observed, topic, partition: 0 };
  return stream.clauseOf({ ...what, at: stream.at + 1 });
}

it("a partition that was added before a static leader rejoined stays unassigned [C-52, GRP-33]", () => {
  expect(clause("c1")).toBe("C-52");
  expect(clause("c1", { deposed: true })).toBe("C-52");
  expect(clause("c2")).toBe(null);
  expect(clause("c1", { known: true })).toBe(null);
  expect(clause("c1", { rebalance: true })).toBe(null);
  expect(clause("c1", { recreated: true })).toBe("C-52");
  expect(clause("c1", { recreated: true, rebalance: true })).toBe(null);
});

it("a topic that did not exist at the last rebalance stays unassigned [C-52, GRP-33]", () => {
  const stream = new Stream().committed("a");
  const leader = member("c1");
  const begin = { ...OF_GROUP, protocol: "range", leader: leader.memberId, members: [leader] };
  for (const partitions of [[{ topic: "orders", partition: 0 }], []]) {
    stream.state({ kind: "GenerationBegan", ...begin });
    stream.state({ kind: "GroupAssigned", ...OF_GROUP, members: [{ ...leader, partitions }] });
  }
  stream.state({ kind: "MemberRemoved", ...OF_GROUP, member: leader, reason: "replaced" });
  const where = { topic: "orders", partition: 0, at: stream.at + 1 };
  expect(stream.clauseOf({ check: "Convergence", description: "", observed: "", ...where })).toBe(
    "C-52",
  );
});

/** Tests voter changes (KIP-853) without a controller. */
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { SimNode } from "../../../sim/index.ts";
import { TestQuorum } from "./testing/quorum.ts";

/** The voter key of the node at `index`, with the directory it formatted in the given incarnation. */
const key = (index: number, life = 1) => {
  return { voterId: index + 1, voterDirectoryId: `${index + 1}.${life}` };
};
const codeOf = (response: { readonly body: { readonly errorCode: number } | null }) =>
  response.body?.errorCode;

describe("an observer controller", () => {
  it("follows, is added, and counts from then on [KRA-28]", () => {
    const quorum = new TestQuorum({ voters: 4, firstVoters: 3 });
    const leader = quorum.leader();
    quorum.run(2);
    expect(quorum.rafts[3]?.role).toBe("follower");
    const before = quorum.sendVoterRequest(leader, "DescribeQuorum", {});
    expect(before.body?.observers).toMatchObject([{ replicaId: 4, replicaDirectoryId: "4.1" }]);
    const added = quorum.sendVoterRequest(leader, "AddRaftVoter", key(3));
    quorum.run(1);
    expect(codeOf(added)).toBe(ErrorCode.NONE);
    const others = [0, 1, 2, 3].filter((index) => index !== leader);
    // Two of four are not a majority.
    for (const index of others.slice(0, 2)) quorum.world.kill(quorum.nodes[index] as SimNode);
    quorum.write(leader, "never");
    quorum.run(1);
    expect(quorum.names(leader)).toEqual([]);
  });

  it("cannot be added while it is down", () => {
    const quorum = new TestQuorum({ voters: 4, firstVoters: 3 });
    const leader = quorum.leader();
    quorum.world.kill(quorum.nodes[3] as SimNode);
    quorum.run(1);
    const added = quorum.sendVoterRequest(leader, "AddRaftVoter", key(3));
    quorum.run(1);
    expect(added.body).toBeNull();
    const second = quorum.sendVoterRequest(leader, "RemoveRaftVoter", key(leader));
    expect(codeOf(second)).toBe(ErrorCode.REQUEST_TIMED_OUT);
    quorum.run(1.1);
    expect(codeOf(added)).toBe(ErrorCode.REQUEST_TIMED_OUT);
  });
});

it("a controller with a new disk is a different voter and must replace the old one [KRA-27]", () => {
  const quorum = new TestQuorum({ firstVoters: 3 });
  const leader = quorum.leader();
  quorum.run(1);
  const index = (leader + 1) % 3;
  const node = quorum.nodes[index] as SimNode;
  quorum.world.kill(node);
  node.disk.wipe();
  quorum.world.start(node);
  quorum.run(2);
  const request = (api: "AddRaftVoter" | "RemoveRaftVoter", life: number) => {
    const response = quorum.sendVoterRequest(leader, api, key(index, life));
    quorum.run(1);
    return codeOf(response);
  };
  expect(request("AddRaftVoter", 2)).toBe(ErrorCode.DUPLICATE_VOTER);
  expect(request("RemoveRaftVoter", 2)).toBe(ErrorCode.VOTER_NOT_FOUND);
  expect(request("RemoveRaftVoter", 1)).toBe(ErrorCode.NONE);
  expect(request("AddRaftVoter", 2)).toBe(ErrorCode.NONE);
  const { body } = quorum.sendVoterRequest(leader, "DescribeQuorum", {});
  expect(body?.currentVoters.map((one) => one.replicaDirectoryId)).toContain(`${index + 1}.2`);
});

describe("a leader that is removed", () => {
  it("leads until the change commits, and then another voter is elected [K-12]", () => {
    const quorum = new TestQuorum({ firstVoters: 3 });
    const leader = quorum.leader();
    quorum.run(1);
    const removed = quorum.sendVoterRequest(leader, "RemoveRaftVoter", key(leader));
    quorum.run(0.2);
    expect(codeOf(removed)).toBe(ErrorCode.NONE);
    expect(quorum.leader()).not.toBe(leader);
    quorum.run(5);
    expect(quorum.rafts[leader]?.role).toBe("follower");
  });

  it("keeps leading as a non-voter if the request times out (known weakness) [KRA-28]", () => {
    const config = { "controller.quorum.fetch.timeout.ms": 5000 };
    const quorum = new TestQuorum({ firstVoters: 3, config });
    const leader = quorum.leader();
    quorum.run(1);
    const others = [0, 1, 2].filter((index) => index !== leader);
    quorum.cut(leader, others);
    const removed = quorum.sendVoterRequest(leader, "RemoveRaftVoter", key(leader));
    quorum.run(2.1);
    expect(codeOf(removed)).toBe(ErrorCode.REQUEST_TIMED_OUT);
    quorum.cut(leader, others, false);
    quorum.run(5);
    expect(quorum.rafts[leader]?.role).toBe("leader");
    quorum.write(leader, "a");
    quorum.run(1);
    expect(quorum.names(leader)).toEqual(["a"]);
    const { body } = quorum.sendVoterRequest(leader, "DescribeQuorum", {});
    expect(body?.currentVoters.map((one) => one.replicaId)).toEqual(others.map((one) => one + 1));
    // The leader never fetches, so it cannot be added back while it leads.
    expect(body?.observers.map((one) => one.replicaId)).toEqual([leader + 1]);
    const added = quorum.sendVoterRequest(leader, "AddRaftVoter", key(leader));
    quorum.run(1);
    expect(codeOf(added)).toBe(ErrorCode.REQUEST_TIMED_OUT);
  });

  it("can leave the remaining voter of two unable to win an election (known weakness) [K-12]", () => {
    const quorum = new TestQuorum({ voters: 2, firstVoters: 2 });
    const leader = quorum.leader();
    quorum.run(1);
    const other = 1 - leader;
    quorum.cut(leader, [other]);
    quorum.sendVoterRequest(leader, "RemoveRaftVoter", key(leader));
    quorum.run(8);
    quorum.cut(leader, [other], false);
    quorum.run(60);
    expect(quorum.rafts.map(({ role }) => role)).not.toContain("leader");
  });
});

it("with static voters nothing changes [KRA-26]", () => {
  const quorum = new TestQuorum();
  const leader = quorum.leader();
  quorum.run(1);
  const removed = quorum.sendVoterRequest(leader, "RemoveRaftVoter", key(leader));
  expect(codeOf(removed)).toBe(ErrorCode.UNSUPPORTED_VERSION);
});

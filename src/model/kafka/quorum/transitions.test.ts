import { describe, expect, it } from "vitest";
import { firstRole, hear } from "./transitions.ts";

const node = { id: 1, isVoter: true, voters: 3, lastEpoch: 4 };

describe("the first role of a node [KRA-6]", () => {
  it.each([
    ["an epoch before that of its log", { epoch: 3, leaderId: 1, votedFor: -1 }, "unattached", 4],
    ["that it led", { epoch: 5, leaderId: 1, votedFor: -1 }, "resigned", 5],
    ["its own candidacy", { epoch: 5, leaderId: -1, votedFor: 1 }, "candidate", 5],
    ["its vote for another", { epoch: 5, leaderId: -1, votedFor: 2 }, "unattached", 5],
    ["its leader", { epoch: 5, leaderId: 2, votedFor: -1 }, "follower", 5],
  ] as const)("follows from %s", (_, stored, role, epoch) => {
    expect(firstRole(stored, node)).toMatchObject({ role, epoch });
  });

  it("is candidate for a sole voter, and never for an observer", () => {
    const led = { epoch: 5, leaderId: 1, votedFor: -1 };
    expect(firstRole(led, { ...node, voters: 1 })).toMatchObject({ role: "candidate", epoch: 6 });
    expect(firstRole(led, { ...node, id: 9, isVoter: false })).toMatchObject({ role: "follower" });
  });

  it("is resigned for a leader that removed itself from the voters", () => {
    const led = { epoch: 5, leaderId: 1, votedFor: -1 };
    expect(firstRole(led, { ...node, isVoter: false })).toMatchObject({ role: "resigned" });
  });
});

it("handles an epoch seen in a message [KRA-9, KRA-10]", () => {
  const follower = { id: 1, epoch: 5, leaderId: 2 };
  expect(hear(follower, 6, 3)).toBe("follow");
  expect(hear(follower, 6, -1)).toBe("unattach");
  expect(hear(follower, 5, 2)).toBe("nothing new");
  expect(hear(follower, 4, 3)).toBe("nothing new");
  expect(hear(follower, 5, 3)).toBe("two leaders");
  expect(hear(follower, 6, 1)).toBe("told to lead");
  expect(hear({ ...follower, leaderId: -1 }, 5, 3)).toBe("follow");
});

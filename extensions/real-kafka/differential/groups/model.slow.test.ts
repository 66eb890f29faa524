/** Tests the 3.9 and 4.4 group coordinators on release differences and edge cases. */
import { expect, it } from "vitest";
import { modelOf } from "../testing.ts";
import type { GroupStep, Join } from "./requests.ts";
import { GROUPS } from "./subject.ts";

const from = (client: string) => ({
  client,
  member: `${client}.00`,
  instance: undefined,
  generation: 1,
});
const wait = (ms: number): GroupStep => ({ kind: "wait", ms });
const leave = (client: string): GroupStep => ({ kind: "leave", ...from(client) });
const commit: GroupStep = { kind: "commit", ...from("a"), topic: "a", offset: 7 };

function join(client: string, more: Partial<Join> = {}): GroupStep {
  const usual = { uuid: 0, protocols: "range", topic: "a", session: 10_000, rebalance: 30_000 };
  return { kind: "join", ...from(client), member: "", old: true, ...usual, ...more };
}

const STABLE: GroupStep[] = [
  join("a"),
  wait(3_000),
  { kind: "sync", ...from("a"), assigns: "a.00" },
];

/** Each case has the expected output after the last step for 3.9, and for 4.4 if it differs. */
const CASES: [string, GroupStep[], string, string?][] = [
  [
    "a static member restarts twice with another assignor, and the write times out",
    [
      join("a", { instance: "a" }),
      ...STABLE.slice(1),
      { kind: "replicas", are: "stalled" },
      join("a", { instance: "a", uuid: 1, protocols: "range,custom" }),
      join("a", { instance: "a", uuid: 2, protocols: "range,custom" }),
      wait(6_000),
      join("b", { protocols: "custom" }),
    ],
    "state=PreparingRebalance",
    "b join INCONSISTENT_GROUP_PROTOCOL",
  ],
  [
    "a static member restarts twice before its return is replicated",
    [
      join("a", { instance: "a" }),
      ...STABLE.slice(1),
      { kind: "replicas", are: "stalled" },
      join("a", { instance: "a", uuid: 1 }),
      join("a", { instance: "a", uuid: 2 }),
      { kind: "replicas", are: "following" },
    ],
    "a join as=a.01",
    "a join as=a.02",
  ],
  [
    "a group emptied during its initial delay accepts members",
    [join("a"), leave("a"), join("b"), wait(7_000)],
    "b join as=b.00 generation=1",
  ],
  [
    "new members join a group that became empty",
    [...STABLE, leave("a"), join("b"), join("c"), wait(3_500)],
    "state=CompletingRebalance",
    "state=PreparingRebalance",
  ],
  [
    "a client leaves before it has joined",
    [...STABLE, join("b", { old: false }), leave("b")],
    "state=Stable",
    "state=PreparingRebalance",
  ],
  [
    "a full group rejects the last awaited member",
    [...STABLE, join("b"), join("c"), join("a", { member: "a.00" })],
    "state=CompletingRebalance",
    "state=PreparingRebalance",
  ],
  [
    "a late SyncGroup",
    [...STABLE, wait(6_000), ...STABLE.slice(-1), wait(6_000)],
    "state=Stable",
    "state=Empty",
  ],
  [
    "a commit below min.insync.replicas",
    [
      ...STABLE,
      { kind: "replicas", are: "few" },
      commit,
      wait(6_000),
      { kind: "replicas", are: "following" },
    ],
    "offsets a=-1",
    "offsets a=7",
  ],
  [
    "a heartbeat after an unreplicated commit",
    [
      ...STABLE,
      { kind: "replicas", are: "stalled" },
      commit,
      { kind: "heartbeat", ...from("a") },
      wait(6_000),
    ],
    "a commit REQUEST_TIMED_OUT |",
    "a heartbeat COORDINATOR_NOT_AVAILABLE",
  ],
  [
    "a new group whose coordinator moves",
    [join("a"), { kind: "move" }],
    "state=Dead",
    "state=Empty",
  ],
  [
    "the last offset is deleted",
    [
      { ...commit, member: "", generation: -1 },
      { kind: "deleteOffset", client: "admin", topic: "a" },
    ],
    "ok | group state=Dead",
    "ok | group state=Empty",
  ],
];

for (const [name, steps, before4, since4 = before4] of CASES) {
  it(name, () => {
    const said = (kafka: string) => {
      const { model, ask } = modelOf(GROUPS, kafka, { size: 2, delay: 3_000, cleanup: 600_000 });
      return `${ask(...steps)} | ${model.state()}`;
    };
    expect(said("3.9")).toContain(before4);
    expect(said("4.4")).toContain(since4);
  });
}

/** Tests the administration and disk goals against hand-written observations. */
import { describe, expect, test } from "vitest";
import { GOALS, type GoalName, GoalTracker } from "./goals.ts";
import { Stream } from "./testing/stream.ts";

const PLACE = { topic: "orders", partition: 0 } as const;

function track() {
  const stream = new Stream();
  const goals = new GoalTracker(stream.observers, stream.invariants.shadow);
  /** Returns the goals newly reached by `act`, in the order of GOALS. */
  const newGoals = (act: () => unknown): GoalName[] => {
    const before = goals.reached().map(({ name }) => name);
    act();
    return goals.reached().flatMap(({ name }) => (before.includes(name) ? [] : [name]));
  };
  const reassign = (adding: readonly number[], removing: readonly number[], replaces = false) =>
    stream.state({
      kind: "ReassignmentStarted",
      broker: 1,
      ...PLACE,
      replicas: [1, 2, 3, ...adding],
      addingReplicas: adding,
      removingReplicas: removing,
      replaces,
    });
  const elected = (strategy: "reassigned" | "controlledShutdown") =>
    stream.state({
      kind: "PartitionLeaderElected",
      broker: 1,
      ...PLACE,
      strategy,
      leader: 2,
      leaderEpoch: 1,
      isr: [2, 3],
    });
  return { stream, newGoals, reassign, elected };
}

describe("reassignments", () => {
  test("distinguishes completion, cancellation and a new target", () => {
    const { stream, newGoals, reassign, elected } = track();
    const completed = () =>
      stream.state({ kind: "ReassignmentCompleted", broker: 1, ...PLACE, replicas: [1, 2, 3] });
    stream.committed("a");
    expect(newGoals(() => reassign([4], [1]))).toEqual([]);
    expect(newGoals(() => reassign([5], [1], true))).toEqual(["reassignment got another target"]);
    expect(newGoals(() => reassign([], [], true))).toEqual(["reassignment cancelled"]);
    expect(newGoals(completed)).toEqual([]);
    expect(newGoals(() => reassign([4], []))).toEqual(["replica added by a reassignment"]);
    expect(newGoals(() => stream.elect(2, 2))).toContain("controller moved during a reassignment");
    expect(newGoals(completed)).toEqual(["reassignment completed"]);
    expect(newGoals(() => reassign([], [3]))).toEqual(["replica removed by a reassignment"]);
    const moved = "leader moved to the target of a reassignment";
    expect(newGoals(() => elected("reassigned"))).toEqual([moved]);
    const served = { kind: "ControlledShutdownServed", broker: 1, stopping: 2 } as const;
    const leaders = "controlled shutdown left leaders behind";
    expect(newGoals(() => stream.state({ ...served, remaining: 0 }))).toEqual([]);
    expect(newGoals(() => stream.state({ ...served, remaining: 1 }))).toEqual([leaders]);
    expect(newGoals(() => elected("controlledShutdown"))).toEqual([
      "leader moved by a controlled shutdown",
    ]);
  });

  test("notices when an added replica dies", () => {
    const { stream, newGoals, reassign } = track();
    stream.committed("a").restart(4, 0);
    expect(newGoals(() => stream.kill(4))).toEqual([]);
    stream.restart(4, 0);
    reassign([4], [1]);
    expect(newGoals(() => stream.kill(4))).toEqual([
      "added replica failed during its reassignment",
    ]);
  });
});

describe("logs", () => {
  const start = (reason: "retention" | "deleteRecords" | "leader", logStartOffset: number) =>
    ({ kind: "LogStartMoved", broker: 1, ...PLACE, logStartOffset, reason }) as const;

  test("notices a log start offset that passes a follower", () => {
    const { stream, newGoals } = track();
    stream.committed("a").isr(1, 1, [1, 2]).lead(1, 1, [1, 2]).write(1, "b").fetch(2, 2);
    stream.commit(1, 2);
    expect(newGoals(() => stream.state(start("retention", 1)))).not.toContain(
      "retention passed a follower",
    );
    expect(newGoals(() => stream.state(start("leader", 2)))).toEqual([]);
    expect(newGoals(() => stream.state(start("retention", 2)))).toEqual([
      "retention passed a follower",
    ]);
    expect(newGoals(() => stream.state(start("deleteRecords", 2)))).toEqual([
      "records were deleted that a follower lacked",
    ]);
  });

  test("notices failures of one or all log directories", () => {
    const { stream, newGoals } = track();
    const failed = (broker: number, remaining: number) => () =>
      stream.state({ kind: "LogDirectoryFailed", broker, directory: "logs", remaining });
    stream.committed("a");
    expect(newGoals(failed(2, 1))).toEqual([]);
    expect(newGoals(failed(1, 1))).toEqual(["leader lost one of its log directories"]);
    expect(newGoals(failed(1, 0))).toEqual(["broker lost its last log directory"]);
  });
});

describe("topics and settings", () => {
  test("notices recreated topics, changed settings and reconfigured brokers", () => {
    const { stream, newGoals } = track();
    const ended = (operation: object, outcome: string) => () => {
      for (const one of [null, outcome])
        stream.observers.emitStep({ kind: "OperationAttempted", operation, outcome: one }, 0, 0);
    };
    stream.committed("a");
    const applied = (minInsyncReplicas: number) => () =>
      stream.state({
        kind: "TopicConfigApplied",
        broker: 1,
        topic: "orders",
        minInsyncReplicas,
        uncleanLeaderElection: false,
      });
    expect(newGoals(applied(3))).toEqual(["topic settings changed at run time"]);
    expect(newGoals(applied(4))).toEqual(["min.insync.replicas raised above the ISR"]);
    const rejected = ended(
      { kind: "elect", of: null, type: "preferred" },
      "PREFERRED_LEADER_NOT_AVAILABLE",
    );
    expect(newGoals(rejected)).toEqual(["preferred election refused"]);
    const unclean = ended({ kind: "elect", of: null, type: "unclean" }, "NONE");
    expect(newGoals(unclean)).toEqual(["unclean election on request"]);
    ended({ kind: "reconfigure", broker: 2 }, "NONE")();
    expect(newGoals(() => stream.kill(1).restart(1, 1))).not.toContain(
      "broker came back with other settings",
    );
    expect(newGoals(() => stream.kill(2).restart(2, 1))).toContain(
      "broker came back with other settings",
    );
    const leader = { broker: 2, ...PLACE, topicId: "another", leaderEpoch: 0, partitionEpoch: 0 };
    const log = { isr: [2], logEndOffset: 0, highWatermark: 0, prefixHash: 0 };
    expect(newGoals(() => stream.state({ kind: "BecameLeader", ...leader, ...log }))).toContain(
      "deleted topic was created again",
    );
  });

  test("the last replica stays in the ISR, fails and comes back", () => {
    const { stream, newGoals } = track();
    stream.committed("a").isr(1, 1, [1]);
    expect(newGoals(() => stream.isr(-1, 2, [1]))).toContain("last replica of the ISR failed");
    expect(newGoals(() => stream.isr(1, 3, [1]))).toContain(
      "last replica of the ISR was elected again",
    );
  });

  test("every goal has a description and a source", () => {
    for (const { description, source } of Object.values(GOALS)) {
      expect(description).toMatch(/\.$/);
      expect(source).toMatch(/^(\[[A-Z]+-\d|C-\d|KIP-\d)/);
    }
    expect(Object.keys(GOALS).length).toBeGreaterThan(60);
  });
});

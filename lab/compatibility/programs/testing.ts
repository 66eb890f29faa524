/** What a test does with `kafka-trial/testing`, with parts of its own. */
import assert from "node:assert/strict";
import type {
  CheckFail,
  Completion,
  Fault,
  Flow,
  LogTruncated,
  NodeObservation,
  Observers,
  OwnCheck,
  OwnFault,
  OwnParts,
  OwnWorkload,
  ProcessContext,
  Roles,
  SimNode,
  WorkloadClient,
  World,
} from "kafka-trial";
import {
  type ExpectedTrialOptions,
  expectTrial,
  type TrialExpectation,
  TrialExpectationError,
} from "kafka-trial/testing";

const counter: OwnWorkload = {
  name: "counter",
  *main(client: WorkloadClient): Flow<void> {
    const context: ProcessContext = client.context;
    const producer = client.producer({ acks: "all" });
    for (let n = 0; !client.stopped; n++) {
      const value = `${context.incarnation}:${n}`;
      client.record("invoke", "send", [{ f: "send", key: "orders-0", value, offset: null }]);
      const sent: Completion<{ readonly offset: number | null }> = producer.send({
        topic: "orders",
        partition: 0,
        key: null,
        value,
      });
      try {
        const { offset } = yield* sent.wait();
        client.record("ok", "send", [{ f: "send", key: "orders-0", value, offset }]);
      } catch {
        client.record("info", "send", [{ f: "send", key: "orders-0", value, offset: null }]);
      }
      yield* context.sleep(100_000);
    }
  },
};

const truncations: OwnCheck = {
  name: "NoTruncation",
  says: "No replica truncates its log",
  attach(observers: Observers, fail: CheckFail) {
    observers.on<LogTruncated>("LogTruncated", ({ broker, topic, partition, from, to }) => {
      fail(`broker ${broker} truncated from ${from} to ${to}`, { topic, partition, offset: to });
    });
    return undefined;
  },
};

const leaderCrash: OwnFault = {
  name: "leader crash",
  at: "2s",
  apply(world: World, roles: Roles) {
    const leader: SimNode | null = roles.leader("orders", 0);
    if (leader === null) return;
    world.kill(leader);
    world.at(world.now + 1_000_000, () => world.start(leader));
  },
};

/** Named by those who write observers of their own. */
export type Seen = NodeObservation;

export default function main(): void {
  const parts: OwnParts = { workloads: [counter], faults: [leaderCrash] };
  const options: ExpectedTrialOptions = { seeds: [3], set: { duration: "8s" }, ...parts };
  const expectation: TrialExpectation = expectTrial("healthy", options);
  const [result] = expectation.toHold();
  const own = result?.history.filter(({ process }) => process >= 10_000_000) ?? [];
  assert.ok(own.length > 20);

  expectTrial("jepsen-2013", { seeds: 1 }).toBeOutside("C-8");
  const caught = expectTrial("jepsen-2013", { seeds: 1, checks: [truncations] });
  assert.equal(caught.toViolate("NoTruncation").verdict, "violated");
  const wrong = { seeds: ["7"], variant: "acknowledge-before-commit" };
  assert.throws(
    () => expectTrial("jepsen-2013", wrong).toHold(),
    (error) =>
      error instanceof TrialExpectationError &&
      error.seed === "7" &&
      /trial run jepsen-2013 --seed 7/.test(error.message),
  );
  const kill: Fault = { kind: "kill", target: "b1", at: 3_000_000, duration: 2_000_000 };
  const plan = { faults: [kill] };
  expectTrial("healthy", { plan, set: { duration: "8s" } }).toHold();
}

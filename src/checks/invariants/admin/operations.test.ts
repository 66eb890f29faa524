/** OperationsTakeEffect, on a partition with replicas 1, 2 and 3 that broker 1 leads. */
import { expect, it } from "vitest";
import { SECOND } from "../../../sim/index.ts";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

const step = (stream, kind, fields, node = 0) =>
  stream.observers.emitStep({ kind, ...fields }, node, stream.at);
const nothing = () => {};

function objects(operation, outcome, meanwhile = nothing, before = nothing) {
  const stream = new Stream().committed("a");
  step(stream, "AssignmentApplied", { ...PLACE, broker: 1, replicas: [1, 2, 3] });
  before(stream);
  step(stream, "OperationAttempted", { operation, description: "it", outcome: null });
  meanwhile(stream);
  step(stream, "OperationAttempted", { operation, description: "it", outcome });
  return stream.caught.includes("OperationsTakeEffect");
}

const move = { kind: "reassign", of: PLACE, to: [3, 2, 1] };
const elect = { kind: "elect", type: "preferred", of: [PLACE] };
const fault = (kind) => (stream) =>
  stream.state({ kind: "FaultStarted", fault: { kind, duration: 0 }, targets: [] });

it("requires the effect of a success, even if it is undone before the response", () => {
  expect(objects(move, "NONE")).toBe(true);
  expect(objects(move, "NONE", (stream) => stream.assign(3, 2, 1).assign(1, 2, 3))).toBe(false);
  expect(objects({ kind: "delete-topic", topic: "orders" }, "NONE")).toBe(true);
  expect(objects({ kind: "add-partitions", topic: "orders", count: 2 }, "NONE")).toBe(true);
});

it("requires an election that is needed and possible", () => {
  const ledBy2 = (isr) => (stream) => stream.isr(2, 1, isr);
  expect(objects(elect, "NONE")).toBe(true);
  expect(objects(elect, "ELECTION_NOT_NEEDED")).toBe(false);
  expect(objects(elect, "ELECTION_NOT_NEEDED", nothing, ledBy2([1, 2]))).toBe(true);
  expect(objects(elect, "PREFERRED_LEADER_NOT_AVAILABLE", nothing, ledBy2([1, 2]))).toBe(true);
  expect(objects(elect, "PREFERRED_LEADER_NOT_AVAILABLE", nothing, ledBy2([2, 3]))).toBe(false);
});

it("accepts what a deposed controller or a stale cache may have said", () => {
  expect(objects(move, "NONE", nothing, (stream) => stream.elect(2, 2))).toBe(false);
  expect(objects(move, "INVALID_REPLICA_ASSIGNMENT")).toBe(true);
  expect(objects(move, "INVALID_REPLICA_ASSIGNMENT", fault("reset"))).toBe(false);
});

it("lets a change of voters time out only if the quorum is disturbed", () => {
  const timesOut = (disturb) =>
    objects({ kind: "add-voter", controller: 101 }, "TIMEOUT", (stream) => {
      for (const [controller, role] of [
        [100, "leader"],
        [101, "follower"],
      ]) {
        stream.state({ kind: "MetadataLoaded", controller, logEndOffset: 0 }, controller);
        stream.state(
          { kind: "QuorumRoleChanged", controller, role, epoch: 1, leader: 100 },
          controller,
        );
      }
      stream.at += 60 * SECOND;
      disturb(stream);
    });
  expect(timesOut(nothing)).toBe(true);
  expect(timesOut(fault("reset"))).toBe(false);
});

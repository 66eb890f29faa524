import { expect, it } from "vitest";
import { Stream } from "../testing/stream.ts";

it.each([
  [false, "C-52"],
  [true, null],
])("a static member is fenced; its generation was stored: %s", (isStored, clause) => {
  const who = { memberId: "c1-new", groupInstanceId: "c1" };
  const members = [{ ...who, clientId: "c1", partitions: [] }];
  const group = { broker: 1, home: 0, coordinatorEpoch: 0, group: "g", generation: 2, members };
  const stream = new Stream();
  stream.state({ kind: "GenerationBegan", ...group, protocol: "range", leader: who.memberId });
  if (isStored) stream.state({ kind: "GroupAssigned", ...group });
  stream.state({ kind: "InstanceFenced", consumer: "c1", group: "g", ...who });
  expect(stream.caught).toEqual(["FencedByReplacement"]);
  expect(stream.clause("FencedByReplacement")).toBe(clause);
});

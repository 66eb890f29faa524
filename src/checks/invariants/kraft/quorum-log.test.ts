import { expect, it } from "vitest";
import type { MetadataRecord } from "../../../model/protocol/metadata-records.ts";
import { Stream } from "../../testing/stream.ts";

/** The first voter leads and keeps writing for 30 seconds without a commit. */
function alone(...voters: number[]): string[] {
  const stream = new Stream();
  const role = { role: "leader", epoch: 1, leader: 3001 } as const;
  const log = { logEndOffset: 0, lastEpoch: 0, prefixHash: 0 };
  stream.state({ kind: "QuorumRoleChanged", controller: 3001, ...role, ...log });
  let baseOffset = 0;
  const write = (record: MetadataRecord) => {
    const batches = [{ baseOffset, epoch: 1, records: [record], prefixHash: ++baseOffset }];
    stream.state({ kind: "MetadataAppended", controller: 3001, batches, epoch: 1 });
  };
  write({ type: "LeaderChange", leaderId: 3001, voters: [3001, 3002] });
  const keys = voters.map((voterId) => ({ voterId, voterDirectoryId: "" }));
  write({ type: "Voters", voters: keys });
  for (let half = 0; half < 60; half++) {
    stream.wait(0.5);
    write({ type: "NoOp" });
  }
  return stream.caught;
}

it("a quorum leader without followers must resign, unless the quorum has a single voter [KRA-16]", () => {
  expect(alone(3001, 3002)).toEqual(["QuorumLeadersAreHeard"]);
  expect(alone(3002)).toEqual([]);
});

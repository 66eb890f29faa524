/** Tests ISR proposals against a controller that responds within 100 µs. */

import { describe, expect, it } from "vitest";
import { RECOVERED } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { AlterPartitionRequest } from "../../../protocol/messages/control.ts";
import { SECOND, World } from "../../../sim/index.ts";
import type { IsrProposal, IsrResponse } from "../contracts.ts";
import { REPLICA } from "../replica/decisions.ts";
import { AlterPartitionManager } from "./alter-partition-manager.ts";
import type { ControllerChannel } from "./controller-channel.ts";

const PROPOSAL: IsrProposal = {
  topic: "t",
  topicId: "id",
  partition: 0,
  leaderEpoch: 4,
  partitionEpoch: 8,
  newIsr: [2],
  leaderRecoveryState: RECOVERED,
};

/** Counts the requests sent in one second when the first `refusals` proposals are rejected. */
function requests(rejections: number, next: (proposal: IsrProposal) => IsrProposal): number {
  const world = new World({ seed: "alter" });
  let sent = 0;
  const node = world.addNode({
    name: "b1",
    group: "broker",
    factory: (context) => {
      const send = (
        _api: string,
        { topics }: AlterPartitionRequest,
        onResponse: (response: unknown) => void,
      ) => {
        const errorCode = ++sent > rejections ? ErrorCode.NONE : ErrorCode.NOT_CONTROLLER;
        const result = { errorCode, leaderId: -1, leaderEpoch: -1, isr: [], partitionEpoch: -1 };
        const partitions = topics[0]?.partitions.map((requested) => ({ ...requested, ...result }));
        const response = { errorCode: ErrorCode.NONE, topics: [{ topicId: "id", partitions }] };
        context.after(100, () => onResponse(response));
      };
      const controller = { send } as unknown as ControllerChannel;
      const manager = new AlterPartitionManager(context, 1, () => 1, controller, REPLICA);
      const submit = (proposal: IsrProposal) =>
        manager.submit(proposal, ({ errorCode }: IsrResponse) => {
          if (errorCode !== ErrorCode.NONE) submit(next(proposal));
        });
      submit(PROPOSAL);
      return {};
    },
  });
  world.start(node);
  world.runUntil(SECOND);
  return sent;
}

describe("a rejected proposal [ISR-6]", () => {
  it("is resent until it is accepted", () => {
    expect(requests(3, (same) => same)).toBe(4);
  });

  it("does not flood the trial with events when it is always rejected", () => {
    const count = requests(Number.POSITIVE_INFINITY, (same) => same);
    expect(count).toBeGreaterThan(50);
    expect(count).toBeLessThan(110);
  });

  it("is replaced by a new proposal without delay", () => {
    expect(requests(1000, (before) => ({ ...before }))).toBe(1001);
  });
});

import { expect, it } from "vitest";
import { ClusterView } from "../../../observe/state/cluster-view.ts";
import { Observers } from "../../../sim/index.ts";
import type { CheckContext } from "../invariant.ts";
import { watchConsumerGroupOwners } from "./consumer-groups.ts";

const name = { topic: "orders", partition: 0 };
const taken = {
  kind: "AssignedCallbackStep",
  consumer: "c1",
  partitions: [name],
  hasReturned: true,
};
const heartbeat = { kind: "MemberHeartbeatTried", consumer: "c1" };
const group = (...partitions: object[]) => ({
  ...{ kind: "ConsumerGroupUpdated", broker: 1, group: "g", isNew: false },
  members: [{ memberId: "m", clientId: "c1", epoch: 1, partitions }],
});

it.each([
  ["before", [heartbeat, taken], 0],
  ["after", [taken, heartbeat], 1],
])("judges a release by a heartbeat that was sent %s the takeover", (_, own, expected) => {
  const observers = new Observers();
  let failures = 0;
  const check = () => ({ evaluated: 0, fail: () => failures++ });
  watchConsumerGroupOwners({
    observers,
    check,
    kafka: { partition: () => null, view: new ClusterView(observers) },
  } as unknown as CheckContext);
  const assigned = { ...taken, kind: "AssignmentChanged", change: "assigned" };
  observers.emit(assigned, 1, 0);
  const steps = [...own, group({ key: "k", name }), group()];
  for (const [at, step] of steps.entries()) observers.emitStep(step, 1, at);
  expect(failures).toBe(expected);
});

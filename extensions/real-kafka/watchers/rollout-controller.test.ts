import { expect, test } from "vitest";
import { withRolloutEvents } from "./rollout-controller.ts";

test.each([true, false])(
  "a connection's last write counts as lost if its response arrived: %s",
  (hasArrived) => {
    const steps = [];
    const watcher = withRolloutEvents({ started() {} }, 3001, () => "3.9.2");
    watcher.started({ observeStep: (step) => steps.push(step) });
    const connection = watcher.zooKeeper();
    for (const version of [5, 6]) {
      const write = { op: "setData", path: "/migration", data: "{}", version };
      connection.sent(write);
      if (hasArrived || version === 5) connection.completed(write, 0, "");
    }
    connection.disconnected();
    expect(steps.slice(1)).toMatchObject([{ version: 6, reason: "connection-loss" }]);
  },
);

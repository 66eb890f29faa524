/** Tests what is stated about a driven cluster. The browser tests compare it with the logs of random runs. */
import { expect, it } from "vitest";
import { modelSession } from "../commands/cluster.ts";
import { execute } from "../commands/index.ts";
import { StatusWatch } from "./status-watch.ts";

function cluster(acks: string) {
  const session = modelSession("cluster brokers=3 controllers=3");
  const watch = new StatusWatch(session.driver);
  session.driver.boot();
  const after = (...commands: string[]) => {
    for (const command of commands) execute(session, command);
    const { statement, blocked, hasQuorum } = watch.update();
    return { ...statement, blocked, hasQuorum, ...watch.records.totals };
  };
  after(
    "topic orders min.insync.replicas=2",
    `producer p1 acks=${acks}`,
    "send p1 orders a for=1s",
  );
  return after;
}

it("tells two sends of one value apart, and keeps a loss while no broker leads", () => {
  const after = cluster("1");
  expect(after("send p1 orders d k:~ for=1s")).toMatchObject({ acknowledged: 3, duplicated: 0 });
  expect(after("cut b1 from b2,b3", "send p1 orders d for=1s")).toMatchObject({
    kind: "leader-alone",
  });
  expect(after("kill b1", "run 12s")).toMatchObject({ kind: "lost", acknowledged: 4, lost: 1 });
  expect(after("send p1 orders d for=3s")).toMatchObject({
    acknowledged: 5,
    lost: 1,
    duplicated: 0,
  });
  expect(after("kill b2 b3")).toMatchObject({ kind: "leader-stopped", lost: 1 });
});

it("counts a record with acks=0 as lost only when it can no longer arrive", () => {
  const after = cluster("0");
  expect(after("cut b1", "send p1 orders d for=2s")).toMatchObject({
    kind: "unconfirmed",
    lost: 0,
  });
  expect(after("run 10s")).toMatchObject({ acknowledged: 2, lost: 1 });
});

it("says that writes work without a quorum only while nothing else blocks them", () => {
  const after = cluster("all");
  expect(after("kill ctl2 ctl3")).toMatchObject({ kind: "no-quorum", blocked: [] });
  expect(after("kill b2 b3")).toMatchObject({
    kind: "isr-stopped",
    brokers: [2, 3],
    hasQuorum: false,
  });
  expect(after("start ctl2", "run 30s")).toMatchObject({ kind: "min-isr", blocked: ["orders-0"] });
});

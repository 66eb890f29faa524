/** Tests the playground's links, and the translation of actions for a comparison. */
import { describe, expect, it } from "vitest";
import { actionsVersus } from "./comparison.ts";
import { linkOf, readLink } from "./link.ts";
import { USUAL } from "./settings.ts";

describe("a link", () => {
  it("holds the whole state, whatever the records contain", () => {
    const records = ["user_1:a", "k:~", "a;b", "1+1=2&c", "100%", "#x", "việt"];
    const state = {
      lesson: "acks-1",
      story: null,
      settings: { ...USUAL, seed: "a+b", mode: "zookeeper", brokers: 5 },
      versus: { acks: "0", partitions: 2 },
      wanted: { min: 3 },
      actions: records.map((record, i) => [i * 100_001, `send p1 orders ${record}`]),
      guesses: { 1: "lost" },
      ...{ t: 1_234_567, end: 2_000_000, speed: 0.5, key: "bob", details: true, embed: true },
      ...{ language: "vi", build: "abc" },
    };
    expect(readLink(new URL(`file:///play.html#${linkOf(state)}`).hash)).toEqual(state);
  });

  it("of 1.3.0 still opens", () => {
    const state = readLink(
      "#q=free&brokers=2&acks=1&do=0.1~cut_b1_from_b2,ctl1;0.25~send_p1_orders_k:~_1%2B1;1~member_c2_orders_group=billing_isolation.level=read_committed&t=3.5&lang=vi&build=abc&embed",
    );
    expect(state).toMatchObject({ lesson: null, t: 3_500_000, language: "vi", embed: true });
    expect(state.settings).toEqual({ ...USUAL, brokers: 2, replicas: 2, acks: "1" });
    expect(state.actions).toEqual([
      [100_000, "cut b1 from b2,ctl1"],
      [250_000, "send p1 orders k:~ 1+1"],
      [1_000_000, "member c2 orders group=billing isolation.level=read_committed"],
    ]);
    expect(readLink("#q=story-kip-101-loss&blocks=4").story).toEqual({
      id: "kip-101-loss",
      blocks: 4,
    });
  });

  it.each(["q=nothing", "brokers=9", "vs.acks=2", "t=-1", "end=x"])(
    "names the invalid part %s",
    (part) => {
      expect(() => readLink(`#${part}`)).toThrow(part);
    },
  );
});

describe("a comparison", () => {
  const versus = (command: string, settings: object, own = USUAL) =>
    actionsVersus([[0, command]], own, settings)[0][1];

  it("maps controllers to ZooKeeper servers and back, but leaves records alone", () => {
    expect(versus("cut b1 from b2,ctl1,ctl2", { mode: "zookeeper" })).toBe(
      "cut b1 from b2,zk1,zk2",
    );
    expect(versus("kill zookeeper", { mode: "kraft" }, { ...USUAL, mode: "zookeeper" })).toBe(
      "kill controllers",
    );
    expect(versus("send p1 orders ctl1 b3", { mode: "zookeeper", brokers: 2 })).toBe(
      "send p1 orders ctl1 b3",
    );
  });

  it("keeps a fault of a message that both modes send", () => {
    expect(versus("drop Produce.response", { mode: "zookeeper" })).toBe("drop Produce.response");
  });

  it("keeps the compared setting when the run changes it", () => {
    expect(versus("alter p1 acks=1", { acks: "0" })).toBe("alter p1 acks=0");
    expect(versus("alter p1 acks=1", { min: 1 })).toBe("alter p1 acks=1");
  });

  it.each([
    ["kill b3", { brokers: 2 }, "noCounterpart"],
    ["drop BrokerHeartbeat.request from=b1", { mode: "zookeeper" }, "noCounterpart"],
    ["delay Vote.request by=1s", { mode: "zookeeper" }, "noCounterpart"],
    ["stop c1", { members: 0 }, "noCounterpart"],
    ["start b4", { brokers: 5 }, "changesSetting"],
    ["partitions orders 2", { partitions: 3 }, "changesSetting"],
  ])("rejects %s with %o", (command, settings, kind) => {
    expect(() => versus(command, settings)).toThrow(kind);
  });
});

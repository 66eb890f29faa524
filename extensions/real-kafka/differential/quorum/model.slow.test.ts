/** Tests the quorum's messages on release differences and edge cases. */
import { expect, it } from "vitest";
import { type BrokerConfig, brokerConfig } from "../../../../src/model/kafka/config.ts";
import { QuorumModel } from "./model.ts";

/** Voters 1 and 3 were candidates, and 1 won. */
function elected(config: Partial<BrokerConfig> = {}) {
  const model = new QuorumModel(3, brokerConfig(config), {});
  const wait = (ms: number) => model.decide({ kind: "wait", ms });
  /** Delivers a request and its response on each link. */
  const exchange = (...links: string[]) => {
    for (const link of links.flatMap((one) => [one, one])) {
      if (model.network.busyLinks.includes(link)) model.decide({ kind: "deliver", link });
    }
  };
  wait(1_400);
  if (config["feature.preVote"]) exchange("1>2", "3>2");
  exchange("1>2", "1>2", "1>3");
  expect(model.leaders).toEqual([1]);
  return { model, wait, exchange };
}

it("a follower with a request pending to another voter does not fetch from its leader [KRA-22]", () => {
  const { model, wait, exchange } = elected();
  model.decide({ kind: "fail", link: "2>1" });
  wait(100);
  expect(model.network.busyLinks).not.toContain("2>1");
  exchange("2>3");
  expect(model.network.busyLinks).toContain("2>1");
});

it.each([
  [false, "follower"],
  [true, "candidate"],
])("with pre-votes %s a candidate that lost restarts as %s [KRA-6]", (preVote, role) => {
  const { model } = elected({ "feature.preVote": preVote });
  expect(model.state()).toContain("n3 role=follower");
  model.decide({ kind: "restart", node: 3 });
  expect(model.state()).toContain(`n3 role=${role}`);
});

it.each([false, true])(
  "a leader re-announces its epoch only to silent voters: %s [KRA-15]",
  (onlySilent) => {
    const { model, wait, exchange } = elected({ "feature.announcesToSilent": onlySilent });
    wait(500);
    exchange("2>1");
    wait(500);
    expect(model.network.busyLinks.filter((link) => link.startsWith("1>"))).toEqual(
      onlySilent ? ["1>3"] : ["1>2", "1>3"],
    );
  },
);

it.each([false, true])(
  "a broker keeps fetching from a leader that has resigned: %s [KRA-22]",
  (keeps) => {
    const { model, wait, exchange } = elected({ "feature.observersKeepLeader": keeps });
    exchange("0>1");
    wait(3_000);
    const asked = Array.from({ length: 6 }, () => {
      const link = model.network.busyLinks.find((one) => one.startsWith("0>")) as string;
      exchange(link);
      return link;
    });
    expect(asked.every((link) => link === "0>1")).toBe(keeps);
  },
);

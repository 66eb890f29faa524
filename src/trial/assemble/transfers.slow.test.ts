/** Tests transfers in a complete trial, which resolves the results that clients could not know. */

import { expect, it } from "vitest";
import { traceRecord } from "../../analysis/explain/record-trace.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { causesOf } from "../outcome/outages/outages.ts";
import { runTrial, type TrialOptions } from "../trial.ts";

/** Clients spend most of their time inside a transfer, so kills and pauses hit them there. */
const LINES = `
name: transfers
description: s
timeouts: fast
duration: 16s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics: [{ name: accounts, partitions: 2 }]
transfers: { count: 2, rate: 20, aborts: 10, config: { transaction.timeout.ms: 1000 } }
consumers: [{ config: { isolation.level: read_committed } }]
faults:
  - { delay-messages: brokers, peers: t1, type: EndTxn.request, by: 400ms, at: 0s, for: 4s }
  - { delay-messages: brokers, peers: t2, type: Produce.request, by: 400ms, at: 0s, for: 4s }
  - { kill: t1, at: 2s, for: 2s }
  - { pause: t2, at: 2s, for: 13s }
`;
const options: TrialOptions = {
  scenario: resolveScenario(parseScenarioFile(LINES, "transfers.yaml"), "1"),
  seed: "1",
};

it("each transfer took effect at most once, and each one in doubt has a reason", () => {
  const { verdict, transfers: account, outcome, history } = runTrial(options);
  if (account === undefined) throw new Error("nothing was told");
  expect(verdict).toBe("held");
  expect(account).toMatchObject({ half: 0, twice: 0, sum: 0 });
  expect(account.once + (account.never ?? 0)).toBe(account.transfers);
  expect(
    account.episodes.map(
      ({ fate, description }) => `${fate}: ${description.replace(/[\d.]+s/g, "-")}`,
    ),
  ).toEqual([
    "once: t1 was killed at -; its commit was decided at -",
    "never: aborted on purpose",
    "never: t2 got PRODUCER_FENCED at -, before it could commit; " +
      "it was aborted at -, when its transaction.timeout.ms expired",
  ]);
  // Aborted records do not count as rejected, and a blocked reader's outage names the open
  // transaction.
  expect([outcome.refused, outcome.indeterminate]).toEqual([0, 0]);
  const reasons = outcome.outages.flatMap(({ of, spans }) =>
    of === "reads" ? causesOf({ spans }).map(({ reason }) => reason) : [],
  );
  expect(reasons.join()).toContain("waited for an open transaction of t2");

  const doubted = account.episodes[0]?.first ?? "";
  const polled = history.flatMap(({ value }) =>
    value.flatMap((one) => (one.f === "poll" ? one.records : [])),
  );
  const found = polled.find(({ value }) => value.startsWith(`${doubted}/`));
  const partition = Number(found?.key.split("-")[1]);
  const record = { topic: "accounts", partition, offset: found?.offset ?? -1 };
  expect(traceRecord(options, record).transfer).toMatchObject({ transfer: doubted, fate: "once" });
});

it("a late record leaves a hanging transaction only if leaders do not verify transactions", () => {
  const late = (asks: boolean) => {
    const lines = `
name: late
description: s
timeouts: fast
duration: 20s
cluster: { config: { transaction.partition.verification.enable: ${asks} } }
topics: [{ name: accounts, partitions: 24 }]
transfers: { count: 3, accounts: 48, rate: 2, config: { request.timeout.ms: 1000, delivery.timeout.ms: 1000 } }
faults:
  - { delay-messages: brokers, type: Produce.request, by: 4s, at: 2s, for: 12s, rate: 20% }
`;
    const scenario = resolveScenario(parseScenarioFile(lines, "late.yaml"), "1");
    const { verdict, outside, transfers } = runTrial({ scenario, seed: "1" });
    const hanging = outside.some(({ check }) => check === "NoHangingTransactions");
    return { verdict, hanging, isRead: transfers?.never !== null };
  };
  expect(late(false)).toEqual({ verdict: "held", hanging: true, isRead: false });
  expect(late(true)).toEqual({ verdict: "held", hanging: false, isRead: true });
});

/** Tests how transactions appear in a trial's history, and what Jepsen's checks find there. */
import { expect, it } from "vitest";
import { checkHistory } from "../checks/checkers/index.ts";
import type { VariantId } from "../model/variants/registry.ts";
import type { MicroOp } from "../observe/history/history.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(load: string, variant?: VariantId) {
  const lines = [
    "name: transactions\ndescription: s\ntimeouts: fast\nduration: 6s\nconverge: 60s",
    "cluster: { config: { transaction.state.log.num.partitions: 1 } }",
    "topics: [{ name: accounts, partitions: 2 }, { name: results }]",
    load,
    // The second variant also polls aborted records, and the first does not skip them.
    "consumers: [{ config: { isolation.level: read_committed } }, {}]",
  ];
  const scenario = resolveScenario(parseScenarioFile(lines.join("\n"), "transactions.yaml"), "1");
  return runTrial({
    scenario,
    seed: "1",
    ...(variant === undefined ? {} : { variant }),
    stopAt: () => false,
  });
}

it("each round of a stream application is one op, with its polls and its sends", () => {
  const { history, verdict } = run(
    "producers: [{ rate: 40, topics: [accounts] }]\n" +
      "streams: { count: 2, from: accounts, to: results }",
  );
  const rounds = [...history].filter(({ f, type }) => f === "txn" && type === "ok");
  expect(rounds.length).toBeGreaterThan(10);
  const sources = (value: readonly MicroOp[]) =>
    value.flatMap((one) =>
      one.f === "send"
        ? [one.value.replace(/^.*\//, "")]
        : one.records.map(({ key, offset }) => `${key}@${offset}`),
    );
  for (const { value } of rounds) {
    const named = sources(value);
    const half = named.length / 2;
    expect(named.slice(half)).toEqual(named.slice(0, half));
  }
  expect(verdict).toBe("held");
});

it("readers that see open transactions are caught by the history alone", () => {
  const transfers = "transfers: { count: 2, rate: 20, aborts: 40 }";
  const anomalies = (variant?: VariantId) =>
    checkHistory(run(transfers, variant).history, { subVia: ["assign"] })
      .anomalies.filter(({ allowed }) => allowed === null)
      .map(({ name }) => name);
  expect(anomalies()).toEqual([]);
  expect(anomalies("last-stable-offset-ignored")).toContain("G1a");
});

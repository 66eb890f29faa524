import { expect, test } from "vitest";
import { FIXED_BUGS } from "../../checks/bugs/fixed.ts";
import { CATALOGUE } from "../../checks/catalogue.ts";
import { runTrial } from "../../trial/trial.ts";
import { shortTrial } from "../../trial/variant/testing/trials.ts";
import { summarize } from "./summary.ts";

const held = runTrial(shortTrial({ duration: "1s", faults: [] }));

function ticketsNamed(check, ran) {
  const violations = [{ check, description: "", observed: "", at: 0 }];
  const result = { ...held, verdict: "violated", status: "violated", violations, ...ran };
  const row = summarize(result).rows.find(({ label }) => label === "Possible bug");
  return row?.lines.map((line) => /KAFKA-(\d+)$/.exec(line)?.[1]) ?? [];
}

test.each([
  ["FollowerHighWatermark", { real: "3.4.0" }, ["14704"]],
  ["FollowerHighWatermark", { real: "3.4.1" }, []],
  ["Convergence", { real: "2.8.2" }, ["12686", "13435", "14010"]],
  ["Convergence", { real: "3.2.0" }, ["14010"]],
  ["ServedOffsetsMatchLog", { real: "2.8.2" }, []],
  ["ServedOffsetsMatchLog", { real: "3.6.2" }, ["16310"]],
  ["LogMatching", { real: "2.8.0" }, []],
  ["ServedOffsetsMatchLog", { real: "3.9.2", zookeeper: "3.6.3" }, []],
  ["CompactionKeepsLatest", { real: "2.8.2", patch: "/classes" }, []],
  ["CompactionKeepsLatest", { real: "/jars" }, []],
  ["CompactionKeepsLatest", {}, []],
])("a violation of %s with %j names the bugs %j", (check, ran, tickets) => {
  expect(ticketsNamed(check, ran)).toEqual(tickets);
});

test("a fixed bug names only checks that exist", () => {
  const checks = Object.values(FIXED_BUGS).flatMap(({ violates }) => violates.checks);
  expect(checks.filter((check) => !CATALOGUE.some(({ name }) => name === check))).toEqual([]);
});

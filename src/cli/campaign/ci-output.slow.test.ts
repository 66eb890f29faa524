/** Tests the output for CI: GitHub annotations and JUnit XML. */
import { expect, test } from "vitest";
import { JUNIT } from "../../campaign/files/output-kinds.ts";
import { decide } from "../../trial/gate/decide.ts";
import { type Status, statusLabel } from "../../trial/status.ts";
import { leaving } from "../../ui/report/terminal/safe-output.ts";
import type { Io } from "../io.ts";
import { type Case, junitXml, reportFailures, resultOfCase } from "./ci-output.ts";

const io: Io = {
  out: () => {},
  err: () => {},
  terminal: false,
  color: false,
  github: "/repository",
  cwd: "/repository/kafka",
  onInterrupt: () => () => {},
  now: () => 0,
};

function caseOf(seed: number, failures: readonly string[], status: Status = "expected"): Case {
  const command = `npx --no -- trial run shop.yaml --seed ${seed}`;
  const [name, file] = [`shop seed ${seed}`, "shop.yaml"];
  const headline = `${statusLabel({ status })}  3 lost`;
  return { name, file, wallMs: 1500, failures, status, headline, command };
}

function annotations(cases: readonly Case[]): string[] {
  const printed: string[] = [];
  reportFailures(cases, undefined, (lines) => printed.push(...lines), io);
  return printed.map((line) => leaving(line, true));
}

test("an annotation has the path from the repository root, all failures and the command", () => {
  const failures = ["44 records lost, 100 % of them", "down for 2s"];
  expect(annotations([caseOf(1, failures), caseOf(2, [])])).toEqual([
    "::error file=kafka/shop.yaml,title=shop seed 1::" +
      "44 records lost, 100 %25 of them%0Adown for 2s%0Anpx --no -- trial run shop.yaml --seed 1",
  ]);
});

test("failures beyond GitHub's limit are counted", () => {
  const many = Array.from({ length: 12 }, (_, i) => caseOf(i, ["lost"]));
  const printed = annotations(many);
  expect(printed).toHaveLength(11);
  expect(printed.at(-1)).toBe("::notice title=kafka-trial::2 more trials failed");
});

test("a known bug is a warning, unless it fails a requirement", () => {
  const bug = (failures: string[]) => annotations([caseOf(1, failures, "known-bug")]);
  const rest = "%0Anpx --no -- trial run shop.yaml --seed 1";
  const place = "file=kafka/shop.yaml,title=shop seed 1";
  expect(bug([])).toEqual([`::warning ${place}::KNOWN KAFKA BUG  3 lost${rest}`]);
  expect(bug(["known Kafka bug: x"])).toEqual([`::error ${place}::known Kafka bug: x${rest}`]);
});

test("JUnit XML has each trial's status and command, and a failure only where one failed", () => {
  expect(
    junitXml([caseOf(1, ['"a" < b']), caseOf(2, [], "known-bug")]),
  ).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="2" failures="1" errors="0" time="3.000">
  <testsuite name="kafka-trial" tests="2" failures="1" errors="0" time="3.000">
    <testcase classname="kafka-trial" name="shop seed 1" time="1.500">
      <failure message="&quot;a&quot; &lt; b" type="expected">"a" &lt; b
npx --no -- trial run shop.yaml --seed 1</failure>
      <system-out>EXPECTED  3 lost
npx --no -- trial run shop.yaml --seed 1
status: expected
file: shop.yaml</system-out>
    </testcase>
    <testcase classname="kafka-trial" name="shop seed 2" time="1.500">
      <system-out>KNOWN KAFKA BUG  3 lost
npx --no -- trial run shop.yaml --seed 2
status: known-bug
file: shop.yaml</system-out>
    </testcase>
  </testsuite>
</testsuites>
`);
});

test("JUnit XML escapes any text, and a later run may replace the file", () => {
  const xml = junitXml([caseOf(1, ["a[b[0]]>1 && a[b[1]]>1 &amp; \u001b"])]);
  expect(xml).toContain(">a[b[0]]&gt;1 &amp;&amp; a[b[1]]&gt;1 &amp;amp; ?\n");
  expect(xml).toMatch(JUNIT.mark);
});

test("an inconclusive trial fails in JUnit, unless the scenario expects that verdict", () => {
  const trial = { why: "the cluster did not settle", violations: [], outside: [] };
  const junit = (isExpected: boolean) => {
    const decision = decide({ status: "inconclusive", requirements: [], isExpected });
    return junitXml([{ ...caseOf(1, []), ...resultOfCase(decision, trial, "") }]);
  };
  expect(junit(false)).toContain('type="inconclusive"');
  expect(junit(true)).toContain('failures="0"');
});

/** What build servers get: annotations as GitHub reads them, and JUnit XML. */
import { expect, test } from "vitest";
import { leaving } from "../ui/report/terminal/safe-output.ts";
import { type Case, junitXml, reportFailures } from "./ci-output.ts";
import type { Io } from "./io.ts";

const io: Io = {
  out: () => {},
  err: () => {},
  terminal: false,
  colour: false,
  github: "/repository",
  cwd: "/repository/kafka",
  onInterrupt: () => () => {},
  now: () => 0,
};

const HELD: Case["verdict"] = { verdict: "held", why: null, violations: [] };

function caseOf(seed: number, failures: readonly string[]): Case {
  const command = `npx trial run shop.yaml --seed ${seed}`;
  const [name, file] = [`shop seed ${seed}`, "shop.yaml"];
  return { name, file, wallMs: 1500, failures, verdict: HELD, command };
}

function annotations(cases: readonly Case[]): string[] {
  const said: string[] = [];
  reportFailures(cases, undefined, (lines) => said.push(...lines), io);
  return said.map((line) => leaving(line, true));
}

test("an annotation has the file from the root of the repository, all failures and the command", () => {
  const failures = ["44 records lost, 100 % of them", "down for 2s"];
  expect(annotations([caseOf(1, failures), caseOf(2, [])])).toEqual([
    "::error file=kafka/shop.yaml,title=shop seed 1::" +
      "44 records lost, 100 %25 of them%0Adown for 2s%0Anpx trial run shop.yaml --seed 1",
  ]);
});

test("of more failures than GitHub shows, the rest is counted", () => {
  const many = Array.from({ length: 12 }, (_, i) => caseOf(i, ["lost"]));
  const said = annotations(many);
  expect(said).toHaveLength(11);
  expect(said.at(-1)).toBe("::notice title=kafka-trial::2 more trials failed");
});

test("JUnit XML names what failed, how to run it again, and nothing of what held", () => {
  expect(
    junitXml([caseOf(1, ['"a" < b']), caseOf(2, [])]),
  ).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="2" failures="1" time="3.000">
  <testsuite name="kafka-trial" tests="2" failures="1" time="3.000">
    <testcase classname="kafka-trial" name="shop seed 1" file="shop.yaml" time="1.500">
      <failure message="&quot;a&quot; &lt; b">&quot;a&quot; &lt; b
npx trial run shop.yaml --seed 1</failure>
    </testcase>
    <testcase classname="kafka-trial" name="shop seed 2" file="shop.yaml" time="1.500"/>
  </testsuite>
</testsuites>
`);
});

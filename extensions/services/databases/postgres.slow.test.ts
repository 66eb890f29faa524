import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";

const folder = fileURLToPath(new URL("testing/", import.meta.url));

const scenarioOf = (more: string) => `
name: postgres
description: A database beside the brokers.
duration: 8s
topics:
  - { name: orders, partitions: 2 }
producers:
  - { topics: [orders], rate: 10 }
services:
  - { postgres: 17, engine: embedded }
${more}`;

function run(text: string) {
  const printed: string[] = [];
  const file = parseSource({ argument: "postgres", file: `${folder}postgres.yaml`, text });
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", (o, node) => {
      const { text: line } = o as unknown as { readonly text: string };
      printed.push(`${world.node(node).name} ${line}`);
    });
  };
  return { ...runTrial({ scenario: resolveScenario(file, "1"), seed: "1", onWorld }), printed };
}

describe("embedded Postgres", () => {
  it("keeps committed data across a power loss, but does not pass after delaying a statement", () => {
    const text = scenarioOf(`
apps:
  - { module: ./ledger.cjs, count: 2 }
checks: [./stored.cjs]
faults:
  - { power-off: postgres1, at: 3s, for: 1s }
`);
    const first = run(text);
    expect(first.violations).toEqual([]);
    expect(first.why).toMatch(/embedded engine of postgres1 runs one transaction at a time/);
    expect(first.printed.join("\n")).toMatch(/ECONNRESET[\s\S]*there are 50/);
    expect(run(text).fingerprint).toBe(first.fingerprint);
  }, 120_000);

  it("reports a transaction that waits for one that never ends", () => {
    const { verdict, why } = run(scenarioOf("apps:\n  - { module: ./locked.cjs }"));
    expect(verdict).toBe("unknown");
    expect(why).toMatch(
      /"select 2 as second" of locked1 waited for the transaction of locked1, "begin; create/,
    );
  }, 120_000);

  it("runs init files first, accepts TLS on any port and gives up at a second database", () => {
    const withFile = (file: string) =>
      run(
        scenarioOf("apps: [{ module: ./hosted.cjs }]").replace(
          "17",
          `17, port: 5433, init: [./${file}]`,
        ),
      );
    const { printed, why } = withFile("schema.sql");
    expect(printed).toEqual(["hosted1 7"]);
    expect(why).toMatch(/cannot keep the databases "shop" and "billing" apart. Install the real/);
    expect(withFile("hosted.cjs").why).toMatch(
      /^postgres1 cannot start: .*hosted.cjs: syntax error/,
    );
  }, 120_000);

  it("lets others run past a read-only transaction, but not past its advisory lock", () => {
    const { printed, verdict } = run(scenarioOf("apps: [{ module: ./migrates.cjs, count: 2 }]"));
    expect(printed.map((line) => line.replace(/^\S+ /, ""))).toEqual([
      "locked",
      "sees 1",
      "locked",
      "sees 2",
    ]);
    expect(verdict).toBe("held");
  }, 120_000);

  it("rejects a misspelled service name", () => {
    expect(() => run(scenarioOf("").replace("postgres: 17", "postgress: 17"))).toThrow(/postgress/);
  });
});

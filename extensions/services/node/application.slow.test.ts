import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { expectTrial } from "../../../entries/testing.ts";
import { runTrial } from "../../../entries/trials.ts";
import type { JudgedTopics, Main } from "../../../src/api/test/expect-trial.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";
import { nodeRuntime } from "../node-runtime.ts";
import { servicesOn } from "../trial.ts";

const folder = fileURLToPath(new URL("testing/", import.meta.url));

function scenarioOf(apps: string, more = ""): string {
  return `
name: apps
description: Applications as they are.
duration: 10s
topics:
  - { name: orders, partitions: 2 }
  - { name: charges, partitions: 2 }
producers:
  - { topics: [orders], rate: 10 }
apps:
  - ${apps}
${more}`;
}

function run(text: string, seed = "1", options = {}) {
  const printed: string[] = [];
  const file = parseSource({ argument: "apps", file: `${folder}apps.yaml`, text });
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", (o, node, at) => {
      const { text: line } = o as unknown as { readonly text: string };
      printed.push(`${(at / 1e6).toFixed(3)} ${world.node(node).name} ${line}`);
    });
  };
  return {
    ...runTrial({ scenario: resolveScenario(file, seed), seed, onWorld, ...options }),
    printed,
  };
}

describe("an application in a trial", () => {
  it("is deterministic for a given seed", () => {
    const text = scenarioOf("{ module: ./relay.cjs, count: 2 }");
    const first = run(text);
    const second = run(text);
    expect(first.verdict).toBe("held");
    expect(first.counts).toMatchObject({ acknowledged: 200, failed: 0 });
    expect(second.fingerprint).toBe(first.fingerprint);
    expect(second.printed).toEqual(first.printed);
    const own = first.printed.filter((line) => line.includes("relays"));
    expect(own).toHaveLength(2);
    expect(own[0]).toMatch(/^\d+\.\d{3} relay[12] relays from 2026-01-01T00:00:\S+ with 0\.\d+$/);
    expect(run(text, "2").fingerprint).not.toBe(first.fingerprint);
  });

  it("may use @platformatic/kafka, an ES module", () => {
    const text = scenarioOf("{ module: ./streams.mjs }");
    const first = run(text);
    expect(first.counts).toMatchObject({ acknowledged: 200, failed: 0 });
    expect(run(text).fingerprint).toBe(first.fingerprint);
  });

  it("cannot reach the real network, clock or disk", () => {
    const { verdict, printed } = run(scenarioOf("{ module: ./alone.mjs, restart: 2s }"));
    const output = printed.map((line) => line.replace(/^\S+ \S+ /, ""));
    const refused = ["database ECONNREFUSED", "http ECONNREFUSED", "fetch ECONNREFUSED"];
    const life = (count: number) => [`lives ${count}`, ...refused, "again true true"];
    // The supervisor restarts it after each failure, until it exits successfully.
    expect(output).toEqual([...life(1), ...life(2), ...life(3)]);
    expect(verdict).toBe("held");
    expect(existsSync("lives.txt")).toBe(false);
  });

  it("may be TypeScript and use the features that loggers and common packages need", () => {
    const { printed } = run(scenarioOf("{ module: ./project/habits.ts }"));
    const output = printed.map((line) => line.replace(/^\S+ \S+ /, ""));
    expect(output).toEqual(["hello", "written", "whole", "kept true"]);
    expect(existsSync("own.log")).toBe(false);
  });

  it("is inconclusive if it cannot start", () => {
    const { verdict, why } = run(scenarioOf("{ module: ./broken.cjs }"));
    expect(verdict).toBe("unknown");
    expect(why).toMatch(/^broken1 exited with code 1 and cannot start: Error: Cannot find module/);
  });

  it("gets an explanation if nothing writes to its topic", () => {
    const scenario = scenarioOf("{ module: ./relay.cjs, count: 2 }").replace(
      /producers:.*\n.*\n/,
      "",
    );
    const { verdict, why } = run(scenario);
    expect(verdict).toBe("unknown");
    expect(why).toMatch(
      /^relay1 is waiting for records, but nothing writes to orders: add .* to the scenario/,
    );
  });

  it("may be a spare group member without making the trial inconclusive", () => {
    const scenario = scenarioOf("{ module: ./relay.cjs, count: 3 }");
    expect(run(scenario).verdict).toBe("held");
  });

  it("is spared from faults as a load generator, unless they are requested", () => {
    const more = "nemesis: { kinds: [kill], clients: only, intensity: high }";
    const targets = (scenario: string) =>
      new Set(run(scenario).plan.faults.map(({ target }) => target.replace(/\d$/, "")));
    const apps = "{ module: ./relay.cjs, name: load, load: true }\n  - { module: ./relay.cjs }";
    expect(targets(scenarioOf(apps, more))).toEqual(new Set(["relay"]));
    const all = targets(scenarioOf(apps, more.replace("only,", "only, load: true,")));
    expect(all).toContain("load");
  });

  it("is stopped if it never yields", () => {
    const impatient = { extensions: [servicesOn(nodeRuntime(2_000))] };
    const { violations, verdict } = run(scenarioOf("{ module: ./loops.cjs }"), "1", impatient);
    expect(verdict).toBe("violated");
    expect(violations[0]).toMatchObject({ check: "application-hangs", at: expect.any(Number) });
    expect(violations[0]?.observed).toMatch(/^loops1 ran for 2 s of real time/);
  });

  it("fails on an assertion even if a library catches the error", () => {
    const { violations } = run(scenarioOf("{ module: ./asserts.cjs }"));
    expect(violations.map(({ check, observed }) => [check, observed])).toEqual([
      ["application-assertion", "asserts1: three is not four"],
    ]);
  });

  it("may import a module with top-level await", () => {
    const { printed } = run(scenarioOf("{ module: ./project/uses-late.mjs }"));
    expect(printed).toEqual([expect.stringMatching(/ connected$/)]);
  });

  it("gets an explanation if its client is too old for the brokers", () => {
    const { why } = run(scenarioOf("{ module: ./ancient.cjs }"));
    expect(why).toMatch(/^ancient1 sent a request that the brokers do not support/);
  });

  it("may mix import and require as Babel does, and gets bcryptjs for bcrypt", ({
    onTestFinished,
  }) => {
    const project = mkdtempSync(`${tmpdir()}/app-`);
    onTestFinished(() => rmSync(project, { recursive: true }));
    mkdirSync(`${project}/node_modules`);
    writeFileSync(`${project}/node_modules/bcryptjs.js`, 'exports.name = "bcryptjs";');
    writeFileSync(
      `${project}/app.js`,
      'import b from "bcrypt"; require("node:console").log(b.name);',
    );
    const { printed } = run(scenarioOf(`{ module: ${project}/app.js }`));
    expect(printed[0]).toMatch(/ bcryptjs$/);
  });

  it("is waited for after being killed during its first group join", () => {
    const kill = "faults: [{ kill: relay1, at: 2s, for: 7s }]";
    expect(run(scenarioOf("{ module: ./relay.cjs }", kill)).counts.acknowledged).toBe(200);
  });

  it("refuses connections immediately while it is down", () => {
    const more = "http: { requests: [{ get: / }] }\nfaults: [{ kill: guarded1, at: 3s, for: 3s }]";
    const { http } = run(scenarioOf("{ module: ./guarded.cjs }", more));
    expect(http?.requests.map(({ error }) => error)).toContain("connection refused");
  });

  it("logs in with SASL and any password", () => {
    const { printed } = run(scenarioOf("{ module: ./logins.cjs }"));
    expect(printed.map((line) => line.replace(/^\S+ \S+ /, ""))).toEqual([
      "plain true",
      "scram-sha-256 true",
      "scram-sha-512 true",
      "oauthbearer true",
    ]);
  });

  it("receives requests on all instances, with IDs filled into the headers", () => {
    const more = `http:
  requests: [{ put: "/{{uuid}}", headers: { key: "{{uuid}}" } }, { get: /closed }]
  answers: { "GET http://localhost:9000/user": 200 ada }`;
    const { http, requirements, verdict } = run(
      scenarioOf("{ module: ./guarded.cjs, count: 2 }", more),
    );
    const puts = http?.requests.filter(({ method }) => method === "PUT") ?? [];
    expect(new Set(puts.map(({ to, answer }) => `${to} ${answer}`))).toEqual(
      new Set(["guarded1 ada", "guarded2 ada"]),
    );
    expect(puts[0]?.path).toMatch(/^\/\w{8}-\w{4}-4\w{3}-8\w{3}-\w{12}$/);
    for (const { path, headers } of puts) expect(path).toBe(`/${headers["key"]}`);
    expect(verdict).toBe("held");
    expect(requirements.filter(({ state }) => state === "untested")).toMatchObject([
      {
        reason: expect.stringMatching(/^GET .closed never succeeded/),
        remedy: "Correct GET /closed in http.requests, or remove it",
      },
    ]);
  });

  it("is inconclusive if it rejects every request", () => {
    const { verdict, why } = run(
      scenarioOf("{ module: ./guarded.cjs }", "http: { requests: [{ post: /orders }] }"),
    );
    expect([verdict, why]).toEqual([
      "unknown",
      "POST /orders never succeeded: guarded1 responded 401 no key",
    ]);
  });

  it("reports a missing module with its line", () => {
    expect(() => run(scenarioOf("{ module: ./relais.cjs }"))).toThrow(
      /apps.yaml:11: apps\[0\]\.module: no file .*relais\.cjs\. Did you mean "relay\.cjs"\?/,
    );
  });
});

describe("expectTrial", () => {
  const judge = ({ notes = [] }: JudgedTopics) => {
    const seen = new Set(notes.map(({ value }) => value));
    if (seen.size < 20) throw new Error(`${seen.size} notes`);
  };

  it("takes an application as a function", () => {
    const notes: Main = async ({ brokers, name }) => {
      const { Kafka, logLevel } = await import("kafkajs");
      const kafka = new Kafka({ brokers, clientId: name, logLevel: logLevel.NOTHING });
      const producer = kafka.producer();
      await producer.connect();
      for (let i = 0; i < 20; i++) {
        await producer.send({ topic: "notes", messages: [{ value: `${name} ${i}` }] });
      }
      await producer.disconnect();
    };
    const [result] = expectTrial(notes, { judge }).toHold();
    expect(result?.counts.acknowledged).toBeGreaterThanOrEqual(40);
  });
});

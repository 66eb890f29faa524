/** How applications start and restart, and how the load and the faults are timed around that. */
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import {
  failureFile,
  formatFailureFile,
  parseFailureFile,
} from "../../../src/analysis/replay/failure-file.ts";
import { TOOL } from "../../../src/campaign/version.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";

const file = fileURLToPath(new URL("testing/startup.yaml", import.meta.url));
const LOAD =
  "topics: [{ name: orders }, { name: charges }]\nproducers: [{ topics: [orders], rate: 2 }]";

function run(rest: string) {
  const printed: { text: string; at: number }[] = [];
  const text = `name: startup\ndescription: A service starts.\ntimeouts: fast\n${rest}`;
  const scenario = resolveScenario(parseSource({ argument: "startup", file, text }), "1");
  const onWorld = ({ world }: Trial) =>
    world.observers.on("ApplicationPrinted", (o, _node, at) =>
      printed.push({ text: (o as { text?: string }).text ?? "", at }),
    );
  const result = runTrial({ scenario, seed: "1", onWorld });
  const times = (start: string) =>
    printed.filter(({ text }) => text.startsWith(start)).map(({ at }) => at);
  return { result, printed, times };
}

describe("the load", () => {
  it.each([0, 12_000])(
    "waits for a consumer that starts at the end of its topic after %d ms",
    (delay) => {
      const { result, times } = run(
        `duration: 5s\n${LOAD}\napps: [{ module: ./latest.cjs, env: { DELAY: ${delay} } }]`,
      );
      expect(times("got")).toHaveLength(10);
      expect(result.limits).toBeUndefined();
    },
  );

  it("does not wait with ready: 0s, and the result says what was passed over", () => {
    const { result, times } = run(
      `duration: 5s\n${LOAD}\napps: [{ module: ./latest.cjs, ready: 0s }]`,
    );
    const passed = 10 - times("got").length;
    expect(passed).toBeGreaterThan(1);
    expect(result.limits).toEqual([
      expect.stringMatching(
        new RegExp(`^latest passed over ${passed} records of orders-0: .*auto.offset.reset`),
      ),
    ]);
  });

  it("runs undisturbed for nemesis.after", () => {
    const nemesis = "nemesis: { kinds: [pause], clients: only, intensity: high, after: 6s }";
    const { result } = run(`duration: 20s\n${LOAD}\napps: [{ module: ./latest.cjs }]\n${nemesis}`);
    const { from = 0 } = result.phases.find(({ name }) => name === "chaos") ?? {};
    expect(result.plan.faults.length).toBeGreaterThan(0);
    expect(Math.min(...result.plan.faults.map(({ at }) => at - from))).toBeGreaterThanOrEqual(6e6);
  });

  it("can have given keys, values and headers", () => {
    const producer =
      '{ topics: [orders], rate: 2, key: "o-{{id}}", value: { id: "{{id}}", n: "{{number}}" }, headers: { trace: "t{{id}}" } }';
    const { printed } = run(
      `duration: 1s\ntopics: [{ name: orders }, { name: charges }]\nproducers: [${producer}]\napps: [{ module: ./latest.cjs }]`,
    );
    expect(printed[0]?.text).toMatch(/^got o-(\w{16}) \{"id":"\1","n":"1"\} t\1$/);
    expect(() => run("topics: [{ name: a }]\nproducers: [{ value: same }]")).toThrow(
      /producers\[0\].value: expected \{\{id\}\}/,
    );
  });
});

it("`is answered` fires before the application sees the response", () => {
  const fault = "{ kill: latest1, when: app(latest1) is answered, for: 1m }";
  const { result, times } = run(
    `duration: 2s\n${LOAD}\napps: [{ module: ./latest.cjs }]\nfaults: [${fault}]`,
  );
  const [{ at = 0 } = {}] = result.plan.faults;
  expect([times("got"), times("sent")].map((all) => all.filter((one) => one <= at).length)).toEqual(
    [1, 0],
  );
});

describe("an application that needs a server", () => {
  const app =
    "apps: [{ module: ./needs-server.cjs, name: shop, env: { SERVER: 'http://registry:8081/subjects' } }]";
  const served = `${LOAD}\n${app}\nhttp: { schemaRegistry: 8081 }`;

  it("is given up on after three attempts, with its error and the line to add", () => {
    const { result, times } = run(app);
    expect(result.why).toBe(
      "shop1 exited with code 1 and cannot start: no server: TypeError. Cause: nothing is listening at registry:8081; add http: { schemaRegistry: 8081 } to the scenario",
    );
    expect(times("starting")).toHaveLength(3);
  });

  it("is given up on at once if the trial only shows how it starts", () => {
    const lost = app.replace("env: {", "env: { KAFKA_BROKERS: 'nowhere:1',");
    expect(run(`${lost}\nmissing: [a broker]`).times("starting")).toHaveLength(1);
  });

  it("restarts with a growing delay while that server is down", () => {
    const faults =
      "faults: [{ kill: internet1, at: 1s, for: 30s }, { kill: shop1, at: 2s, for: 1s }]";
    const { result, times } = run(`duration: 40s\n${served}\n${faults}`);
    const starts = times("starting").slice(1);
    expect(starts.slice(1).map((at, i) => Math.floor((at - (starts[i] as number)) / 1e6))).toEqual([
      1, 2, 4, 8, 16,
    ]);
    expect(result.verdict).toBe("held");
  });

  it("is restarted even after exit code 0, if it has effects to deliver", () => {
    const faults =
      "faults: [{ kill: internet1, at: 1s, for: 3s }, { kill: shop1, at: 2s, for: 1s }]";
    const quits = served.replace("env: {", "env: { EXIT_CODE: 0,");
    const { result } = run(
      `duration: 5s\n${quits}\n${faults}\neffects: { readers: { shop: [orders] } }`,
    );
    expect(result.coverage.evaluated).toContain("consumer-stopped");
    expect(result.verdict).toBe("held");
    expect(result.limits?.join()).toContain("effects has readers but no flows");
  });

  it("does not pass on saved rules in which no flow was learned", () => {
    const effects = "effects: { ids: {}, flows: [], readers: { shop: [orders] } }";
    const { result } = run(`duration: 2s\n${served}\n${effects}`);
    expect(result.why).toMatch(/^no input could be followed/);
  });

  it("leaves a topic that a check sees as an empty list", () => {
    const { result } = run(`duration: 1s\n${served}\nchecks: [./filled.cjs]`);
    expect(result.violations).toMatchObject([{ check: "filled", observed: "it is empty" }]);
  });
});

it("a failure file of an earlier release replays without waiting and without backoff", () => {
  const { result } = run(`duration: 1s\n${LOAD}\napps: [{ module: ./latest.cjs, restart: 2s }]`);
  const text = formatFailureFile(failureFile(result, TOOL));
  const appOf = (stored: string) => parseFailureFile(stored, "failure.json").scenario.apps[0];
  expect(appOf(text)).toMatchObject({ ready: "2m", maxRestart: "30s" });
  expect(appOf(text.replace(/"(ready|maxRestart)": "\w+",/g, ""))).toMatchObject({
    ready: "0s",
    maxRestart: "2s",
  });
});

/** Gives the same request to every command and to the API. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { SimulatedCluster, trialProperty } from "../../entries/fast-check.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { expectTrial, startCluster } from "../../entries/testing.ts";
import { runTrial } from "../../entries/trials.ts";
import * as backends from "../../src/cli/request/backend.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import * as sizes from "../../src/trial/assemble/size.ts";

const SCENARIO = `name: small
description: One producer
duration: 1s
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 10 }]
`;
const UNSIMULATED = "remote.log.storage.system.enable";
const WITH_UNSIMULATED = `${SCENARIO}cluster: { config: { min.insync.replicas: 2, ${UNSIMULATED}: true } }`;
const WITH_MISSED_FAULT = `${WITH_UNSIMULATED}\nfaults: [{ kill: b1, when: high-watermark(orders-0) reaches 9000 }]`;
const WARNING = `${UNSIMULATED} is not simulated`;
const FLAGS = "--kafka 4.4 --config server.properties --set acks=1";
const TOO_LARGE = "records need more than";

const COMMANDS = {
  run: "run small.yaml --seed 3",
  watch: "run small.yaml --seed 3 --watch",
  view: "view small.yaml --seed 3",
  campaign: "campaign small.yaml --seeds 3 --workers 0",
  sweep: "campaign small.yaml --seeds 3 --workers 0 --with linger.ms=1",
  odds: "odds small.yaml --seed 3 --seeds 3 --workers 0 --check LogMatching",
  explain: "explain small.yaml --seed 3 --at 1s",
  serve: "serve small.yaml --seed 3 --port 0 --control-port 0",
  shrink: "shrink small.yaml --seed 3",
};
type Command = keyof typeof COMMANDS;

/** Released builds ran these, so they get a warning instead of an error. */
const TOLERATED: Record<string, string> = {
  "serve --set duration=10h --set rate=10000": TOO_LARGE,
};

let folder: TestFolder;
beforeEach(() => {
  // The model stands in for real Kafka, because only the request is under test.
  vi.spyOn(backends, "backendFor").mockImplementation(async (kafka) => ({ backend: {}, kafka }));
  folder = new TestFolder();
  folder.write("small.yaml", SCENARIO);
  folder.write("server.properties", `min.insync.replicas=2\n${UNSIMULATED}=true\n`);
});
afterEach(() => {
  vi.restoreAllMocks();
  folder.remove();
});

async function ask(command: Command, flags: string): Promise<{ code: number; text: string }> {
  const words = `${COMMANDS[command]} ${flags}`.split(" ");
  const isEndless = command === "watch" || command === "serve";
  const { code, out, err } = await folder[isEndless ? "interrupted" : "trial"](...words);
  return { code, text: (out + err).replace(/\s+/g, " ") };
}

describe.each(Object.keys(COMMANDS) as Command[])("%s", (command) => {
  test("warns about a setting in a settings file", async () => {
    expect((await ask(command, FLAGS)).text).toContain(WARNING);
  });

  if (command !== "serve")
    test("warns about a fault that never fired", async () => {
      folder.write("small.yaml", WITH_MISSED_FAULT);
      expect((await ask(command, "--kafka 4.4")).text).toContain("never fired");
    });

  test("warns about a setting in the scenario", async () => {
    folder.write("small.yaml", WITH_UNSIMULATED);
    expect((await ask(command, "--kafka 4.4")).text).toContain(WARNING);
  });

  test.each([
    ["--set duration=10h --set rate=10000", TOO_LARGE],
    ["--set replicationFactor=9", "replication factor 9 exceeds the number of brokers (3)"],
    ["--set acks", "--set acks: expected key=value"],
    ["--config absent.properties", "absent.properties: no such settings file"],
    ["--variant absent", 'no variant "absent"'],
    ...(command === "serve"
      ? []
      : [
          ["--cold", "--cold: needs --real"],
          [
            "--real --variant no-truncation",
            command === "sweep" ? "runs on the model only" : "changes the model, so it cannot run",
          ],
        ]),
  ])("objects to %s", async (flags, message) => {
    const { code, text } = await ask(command, flags);
    const warning = TOLERATED[`${command} ${flags}`];
    expect(text).toContain(warning ?? message);
    // Watching goes on after an error.
    if (command !== "watch") expect(code).toBe(warning === undefined ? 64 : 0);
  });
});

test("whatever reports a fingerprint reports that of the trial written out in full", async () => {
  const written = `${SCENARIO.replace("rate: 10", "rate: 10, config: { acks: 1 }")}kafka: "4.4"
cluster: { config: { min.insync.replicas: 2 } }`;
  const scenario = resolveScenario(parseScenarioFile(written, "small.yaml"), "3");
  const { fingerprint } = runTrial({ scenario, seed: "3" });
  for (const command of ["run", "watch", "view"] as const) {
    expect((await ask(command, FLAGS)).text, command).toContain(fingerprint);
  }
  await ask("campaign", FLAGS);
  const journals = join(folder.path, "store/campaigns");
  const [journal = ""] = readdirSync(journals);
  expect(readFileSync(join(journals, journal), "utf8")).toContain(fingerprint);
  const set = { acks: 1 };
  const simulated = `${SCENARIO}cluster: { config: { min.insync.replicas: 2 } }`;
  expect(expectTrial(simulated, { seeds: [3], kafka: "4.4", set }).toHold()).toMatchObject([
    { fingerprint },
  ]);
});

const VARIANTS =
  "variants --scenario small.yaml --id no-truncation --seeds 1 --bases 1 --workers 0";

test("variants and startCluster report a setting in the scenario", async () => {
  folder.write("small.yaml", WITH_UNSIMULATED);
  expect((await folder.trial(...VARIANTS.split(" "))).err).toContain(WARNING);
  const cluster = await startCluster({ scenario: WITH_UNSIMULATED });
  expect(JSON.stringify((await cluster.stop()).requirements)).toContain(WARNING);
});

test("audit warns about a setting in a settings file", async () => {
  const { out } = await folder.trial("audit", "server.properties", "--dry-run");
  expect(out.replace(/\s+/g, " ")).toContain(`not simulated, but could matter: ${UNSIMULATED}`);
});

describe("a trial whose partitions would not fit in memory", () => {
  beforeEach(() => {
    vi.spyOn(sizes, "sizeOf").mockReturnValue({
      bytes: 1e15,
      most: "partitions",
      partitions: 1,
      records: 0,
    });
  });

  test.each([VARIANTS, COMMANDS.serve, "audit server.properties"])(
    "is rejected by %s",
    async (line) => {
      const { code, err } = await folder.trial(...line.split(" "));
      expect(err.replace(/\s+/g, " ")).toMatch(/brokers? need more than/);
      expect(code).toBe(64);
    },
  );

  test.each(
    Object.entries({
      expectTrial: () => expectTrial(SCENARIO).toHold(),
      startCluster: () => startCluster(),
      SimulatedCluster: () => new SimulatedCluster(),
      trialProperty: () =>
        fc.assert(
          trialProperty({}, () => true),
          { numRuns: 1, endOnFailure: true, includeErrorInReport: true },
        ),
    }),
  )("is rejected by %s", async (_, start) => {
    await expect(async () => start()).rejects.toThrow("brokers need more than");
  });
});

describe.each([
  "replay f.json",
  "view f.json",
  "view f.json --json",
  "view plain.json --compare f.json",
  "explain f.json --at 1s",
  "shrink f.json",
  "odds f.json",
  "bisect f.json --good HEAD",
])("%s", (line) => {
  beforeEach(async () => {
    await ask("run", "--out plain.json");
    folder.write("small.yaml", WITH_MISSED_FAULT);
    await ask("run", "--out f.json");
  });

  test("gives each of the file's warnings once", async () => {
    const { out, err } = await folder.trial(...line.split(" "));
    const text = (out + err).replace(/\s+/g, " ");
    expect([WARNING, "never fired"].map((one) => text.split(one).length - 1)).toEqual([1, 1]);
  });

  test("warns about the memory limit", async () => {
    vi.spyOn(sizes, "sizeOf").mockReturnValue({
      bytes: 1e15,
      most: "records",
      partitions: 1,
      records: 9,
    });
    const { err } = await folder.trial(...line.split(" "));
    expect(err).toContain(`warning: f.json: producers: 9 ${TOO_LARGE}`);
  });
});

test.each(["duration=100d", "converge=1s"])("audit rejects %s", async (setting) => {
  const { code, err } = await folder.trial(
    "audit",
    "server.properties",
    "--dry-run",
    "--set",
    setting,
  );
  expect([code, err]).toEqual([64, expect.stringContaining("each incident has its own")]);
});

test("odds leaves the user's files next to a failure file alone", async () => {
  await ask("run", "--out f.json");
  folder.write("whole.yaml", "mine");
  await folder.trial(..."odds f.json --seeds 1 --workers 0 --check LogMatching".split(" "));
  expect(readFileSync(join(folder.path, "whole.yaml"), "utf8")).toBe("mine");
});

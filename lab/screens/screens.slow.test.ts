/** The screens of generated scenarios shorten their stories to fit a terminal, and their stories agree with the raw observations. */
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { sized } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";
import { checkSentence, recordTrace } from "./evidence.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BASE = {
  name: "generated",
  description: "A generated scenario.",
  timeouts: "fast",
  scaleTcp: true,
  duration: "9s",
  topics: [{ name: "orders", partitions: 2, config: { "min.insync.replicas": 2 } }],
  producers: [{ rate: 4 }],
};

function scenariosOn(kafka, quorum, leader) {
  const fault = fc
    .record({
      kind: fc.constantFrom("kill", "pause", "stop", "power-off", "partition", "loss"),
      target: fc.constantFrom(
        "leader(orders-0)",
        "controller",
        "brokers",
        leader,
        `majority(${quorum})`,
      ),
      at: fc.integer({ min: 5, max: 50 }),
      lasts: fc.constantFrom("300ms", "2s", "4s"),
    })
    .map(({ kind, target, at, lasts }) => ({
      [kind]: target,
      at: `${at}00ms`,
      for: lasts,
      ...(kind === "loss" && { rate: "60%" }),
    }));
  return fc
    .record({
      faults: fc.array(fault, { minLength: 1, maxLength: 4 }),
      producers: fc.constantFrom("all", 1).map((acks) => [{ rate: 4, config: { acks } }]),
      consumers: fc.constantFrom([{}], [{ group: "app" }]),
    })
    .map((fields) => ({ ...BASE, kafka, ...fields }));
}

async function screenOf(...words) {
  const { out, err } = await folder.trial(...words);
  const heights = out
    .trimEnd()
    .split("\n")
    .map((line) => Math.ceil(line.length / 80) || 1);
  // A screen grows beyond 25 lines only once its story is short. It always has the faults.
  const events = storyOn(out).filter(
    ({ description }) => !/^the load starts| for \d+m?s\b/.test(description),
  );
  if (heights.reduce((a, b) => a + b) > 25) expect(events.length, out).toBeLessThanOrEqual(8);
  expect(out.match(/^\S/gm), out + err).toHaveLength(1);
  expect(out).not.toMatch(/\bC-\d|\d checks/);
  if (/Unproven .*no acknowledged/.test(out)) expect(oneLine(out)).not.toMatch(/none lost/);
  const harmless = /(\S+) also occurred/.exec(oneLine(out))?.[1];
  expect(oneLine(out)).not.toContain(`Cause ${harmless}`);
  return out;
}

function run(fields, ...flags) {
  folder.write("s.yaml", JSON.stringify({ ...BASE, ...fields }));
  return screenOf("run", "s.yaml", "--seed", "1", ...flags);
}

const oneLine = (text) => text.replace(/\s+/g, " ");

function storyOn(screen) {
  const story = /^ {2}Story.*(\n {3}.*)*/m.exec(screen)?.[0] ?? "";
  return [...story.matchAll(/^.{15} *([\d.]+)s {2}(.*(?:\n {22}.*)*)/gm)].map(([, time, text]) => ({
    at: Math.round(time * 1e6),
    description: oneLine(text),
  }));
}

/** The narrative must have a sentence for each of these observations. */
const MUST_TELL = {
  ZkLeaderServing: "quorum",
  ControllerElected: "controller",
  FaultStarted: "fault",
};

test.each([
  ["3.9", "zookeeper", "zk-leader"],
  ["4.4", "controllers", "controller"],
])(
  "on Kafka %s, every screen is short and its story is true",
  async (...cluster) => {
    const numRuns = sized(5, 100);
    let checked = 0;
    const property = fc.asyncProperty(scenariosOn(...cluster), async (fields) => {
      const screen = await run(fields, "--fail-on", "loss");
      const trace = [];
      const scenario = resolved({ text: JSON.stringify(fields), seed: "1" });
      const onWorld = ({ world }) => recordTrace(world, trace);
      const { narrative, phases, virtualMicros, outcome } = runTrial({
        scenario,
        seed: "1",
        onWorld,
      });
      expect(storyOn(screen).length, screen).toBeGreaterThan(0);
      for (const { at, description } of [...storyOn(screen), ...narrative]) {
        const results = checkSentence(description, at, trace);
        expect(results, `${at} ${description}`).not.toContain(false);
        checked += results.length;
      }
      for (const { kind, at } of trace) {
        if (kind in MUST_TELL && at > phases[0].to && at <= virtualMicros)
          expect(narrative).toContainEqual(expect.objectContaining({ at, kind: MUST_TELL[kind] }));
      }
      // Next to a broken guarantee, a full screen leaves out those that held.
      const names = [/ immutable/, /order (per|of) /, /(write|record) lost|writes on every/];
      for (const name of screen.includes("Not held") ? [] : names)
        expect(oneLine(screen)).toMatch(name);
      expect(/Not held .*no (acknowledged|sent)/.test(screen)).toBe(outcome.lost > 0);
    });
    await fc.assert(property, { numRuns, endOnFailure: true });
    expect(checked).toBeGreaterThan(6 * numRuns);
  },
  600_000,
);

test("the evidence refutes a sentence with another node, epoch or time", () => {
  const trace = [{ kind: "ControllerElected", node: "b2", controllerEpoch: 3, at: 5e6 }];
  const check = (node, epoch, at) =>
    checkSentence(`${node} becomes the controller, epoch ${epoch}`, at, trace);
  expect(check("b2", 3, 5e6)).toEqual([true]);
  expect([check("b1", 3, 5e6), check("b2", 2, 5e6), check("b2", 3, 4e6)].flat()).toEqual([
    false,
    false,
    false,
  ]);
});

test("a lost quorum is told up to the write that succeeds again", async () => {
  expect(await screenOf("run", "zk-quorum-loss", "--seed", "1")).toMatch(
    /Story.*no quorum.*kill b1 \(leader.*resume/s,
  );
});

test.each([
  ["3.9", /ZooKeeper rejects b1's registration.*NodeExists/],
  ["4.4", /rejects b1's BrokerRegistration.*DUPLICATE_BROKER_REGISTRATION/],
])(
  "on Kafka %s, the screen has the rejections that a broker and the operator retried",
  async (kafka, rejection) => {
    expect(oneLine(await run({ kafka, faults: [{ "fast-restart": "b1", at: "1s" }] }))).toMatch(
      rejection,
    );
    const admin = [
      { at: "1s", "create-topic": "wide", partitions: 1, replicationFactor: 3 },
      ...(kafka === "4.4" ? [{ at: "700ms", unregister: "b2" }] : []),
    ];
    expect(
      oneLine(await run({ kafka, admin, faults: [{ stop: "b2", at: "100ms", for: "4s" }] })),
    ).toMatch(/"create wide" is rejected: INVALID_REPLICATION_FACTOR.*succeeds/);
  },
);

test("a failed condition is the only status, also in a replay", async () => {
  const faults = [{ "power-off": "brokers", at: "2s", for: "1s", unsynced: "lost" }];
  expect(await run({ faults }, "--fail-on", "loss", "--fail-on", "unavailable")).toMatch(/^FAILED/);
  expect(await screenOf("replay", "store/latest/failure.json")).toMatch(/^FAILED/);
  const { out } = await folder.trial(
    "campaign",
    "s.yaml",
    "--seeds",
    "1..2",
    "--workers",
    "0",
    "--fail-on",
    "loss",
  );
  expect(out.match(/^[A-Z]{3,}/gm)).toEqual(["FAILED"]);
});

const DAMAGE = [
  { kind: "wipe-disk", for: "2s" },
  { kind: "power-off", unsynced: "lost", for: "2s" },
  { kind: "bit-rot", entries: 5 },
];

test.each(["zookeeper", "brokers"].flatMap((target) => DAMAGE.map((fault) => [target, fault])))(
  "with %s under %j, the screen has the fault and only observed damage",
  async (target, { kind, ...rest }) => {
    const faults = [{ [kind]: target, at: "3s", ...rest }];
    const screen = await run({ converge: "20s", consumers: [{ count: 2, group: "g" }], faults });
    expect(screen).toContain(`${kind} all`);
    if (target === "zookeeper") expect(screen).not.toContain("unreadable");
  },
);

test("a trial without brokers speaks only of ZooKeeper", async () => {
  const screen = await screenOf("run", "empty-zookeeper-log", "--seed", "1");
  expect(screen).toMatch(/^KNOWN ZOOKEEPER BUG/);
  expect(screen).not.toMatch(/kafka/i);
});

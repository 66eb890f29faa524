/** A recording's trails give the traces of the live trial, and those agree with the logs and the readers. */
import { expect, test } from "vitest";
import { endingOf } from "../../../analysis/explain/record-trace.ts";
import { RecordTracer } from "../../../analysis/explain/record-tracer.ts";
import { findScenario, parseSource } from "../../../campaign/library.ts";
import { ClusterHistory } from "../../../cluster/driver/cluster-history.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { Trial } from "../../../trial/trial.ts";
import { seeds, soakOnly, subset } from "../../../util/testing/samples.ts";
import { generatedTrial, KIND_NAMES } from "../testing/generated-trials.ts";
import { recordTrial } from "./recorder.ts";
import { TrailPlayer } from "./trail-player.ts";

/** Traces the first offsets of the first partition, both live and from the recording. */
function traced(file, seed: string, count: number) {
  const trial = { scenario: resolveScenario(file, seed), seed };
  const of = { topic: trial.scenario.scenario.topics[0].name, partition: 0 };
  const offsets = Array.from({ length: count }, (_, i) => i);
  const polled = new Set<string>();
  const starts = new Map<number, number>();
  let tracers: RecordTracer[];
  let history: ClusterHistory;
  const live = new Trial({
    ...trial,
    onWorld({ world, view }) {
      const nameOf = (id: number) => world.node(id).name;
      tracers = offsets.map(
        (offset) => new RecordTracer(world.observers, { ...of, offset }, nameOf),
      );
      history = new ClusterHistory(world, view);
      world.observers.on("LogStartMoved", ({ topic, partition, broker, logStartOffset }) => {
        if (topic === of.topic && partition === 0) starts.set(broker, logStartOffset);
      });
      world.observers.on("RecordsPolled", ({ records, readCommitted }) => {
        if (readCommitted) for (const { value } of records) polled.add(value);
      });
    },
  });
  live.run();
  const ending = endingOf(live, of.topic, 0);
  const traces = tracers.map((tracer) => tracer.finish(ending));
  const focus = { at: 0, description: "" };
  const recording = recordTrial({ trial, tool: {}, overrides: [], commands: [], focus });
  const player = new TrailPlayer(JSON.parse(JSON.stringify(recording)), 0);
  expect(offsets.map((offset) => player.trace(offset))).toEqual(traces);
  const holders = (all) => all.map(({ lives }) => lives.map(({ heldBy }) => heldBy));
  expect(holders(player.traceInLogs(offsets))).toEqual(holders(traces));
  const versions = traces.flatMap(({ record, lives }) =>
    lives.map((one) => ({ ...record, ...one })),
  );
  return {
    versions,
    polled,
    logOf: (broker: number) =>
      history
        .records({ ...of, broker })
        .filter(({ offset }) => offset >= (starts.get(broker) ?? 0)),
  };
}

const REACHED = {
  retention: { fate: "deleted" },
  compaction: { fate: "deleted" },
  transactions: { transaction: "aborted", isControl: false },
  "compacted transactions": { transaction: "aborted", fate: "deleted" },
  loss: { fate: "lost" },
};

const cases = seeds([1], 12).flatMap((seed) => KIND_NAMES.map((kind) => [kind, seed]));
const isInGate = ([kind]) => kind !== "compaction" && kind !== "transactions";
test.each(subset(cases, isInGate))("%s, seed %i", (kind, seed) => {
  const file = { file: "g", value: generatedTrial(kind, seed).scenario, lineOf: () => null };
  const { versions, polled, logOf } = traced(file, String(seed), 60);
  if (seed === 1) expect(versions).toContainEqual(expect.objectContaining(REACHED[kind]));
  const records = versions.filter(({ isControl }) => !isControl);
  for (const broker of [1, 2, 3]) {
    const held = versions.filter(({ heldBy }) => heldBy.includes(`b${broker}`));
    const log = logOf(broker).filter(({ offset }) => offset < 60);
    expect(held.map(({ offset }) => offset)).toEqual(log.map(({ offset }) => offset));
  }
  // Markers that every replica loses can leave a reader stuck, or end a transaction in two ways.
  if (file.value.faults.some((fault) => "power-off" in fault)) return;
  for (const { value, transaction } of records.filter(({ fate }) => fate === "kept")) {
    if (transaction !== undefined)
      expect(polled.has(value), value).toBe(transaction === "committed");
  }
});

test("a topic's existing data, on a broker whose disk is wiped", () => {
  const value = {
    timeouts: "fast",
    duration: "3s",
    cluster: { zookeeper: 1 },
    topics: [{ name: "logs", size: "4MB", replicas: [[1, 2, 3]] }],
    producers: [{ rate: 5 }],
    faults: [{ "wipe-disk": "b2", at: "1s", for: "500ms" }],
  };
  const [first] = traced({ file: "g", value, lineOf: () => null }, "1", 20).versions;
  expect(first).toMatchObject({ isExisting: true, heldBy: ["b1", "b2", "b3"] });
  const ofWiped = first.events.filter(({ node }) => node === "b2");
  expect(ofWiped.map(({ kind }) => kind)).toEqual(["existing", "not-recovered", "copied"]);
});

test.each(soakOnly("jepsen-2013", "transfers-zombie", "compaction", "clicks-counted-twice"))(
  "%s",
  (name) => {
    traced(parseSource(findScenario(name, "/")), "1", 300);
  },
  600_000,
);

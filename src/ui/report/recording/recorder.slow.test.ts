/** Tests that a recording matches the trial: the same run, every append, and the window's messages. */
import { describe, expect, it } from "vitest";
import { findScenario, parseSource } from "../../../campaign/library.ts";
import type { LogAppended } from "../../../model/kafka/observations.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import type { TrialOptions } from "../../../trial/trial.ts";
import { runTrial } from "../../../trial/trial.ts";
import { perfettoTrace } from "../files/perfetto.ts";
import { fromDeltas } from "./columns.ts";
import { LogChange } from "./format.ts";
import { recordTrial } from "./recorder.ts";

function trial(variant: string | null = null): TrialOptions {
  const source = findScenario("jepsen-2013", process.cwd());
  return { scenario: resolveScenario(parseSource(source), "1"), seed: "1", variant };
}

const tool = { version: "0", build: "test" };

describe("a recording", () => {
  const recording = recordTrial({ trial: trial(), tool, overrides: [], commands: [] });

  it("does not change the trial", () => {
    const { fingerprint } = runTrial(trial());
    expect(recording.trial.fingerprint).toBe(fingerprint);
  });

  it("survives a JSON round trip", () => {
    expect(JSON.parse(JSON.stringify(recording))).toEqual(recording);
  });

  it("contains every append, with its time, replica and offsets", () => {
    const appended: string[] = [];
    runTrial({
      ...trial(),
      onWorld: ({ world }) => {
        world.observers.on<LogAppended>("LogAppended", ({ batch }, node, at) => {
          appended.push(
            `${at} ${node} ${batch.baseOffset} ${batch.partitionLeaderEpoch} ${batch.records.length}`,
          );
        });
      },
    });
    const { log, batches, partitions } = recording;
    const at = fromDeltas(log.at);
    const value = fromDeltas(log.value);
    const base = fromDeltas(batches.baseOffset);
    const recorded: string[] = [];
    log.change.forEach((change, i) => {
      if (change !== LogChange.Append) return;
      const batch = value[i] as number;
      const node = Math.floor((log.replica[i] as number) / partitions.length);
      recorded.push(
        `${at[i]} ${node} ${base[batch]} ${batches.epoch[batch]} ${batches.count[batch]}`,
      );
    });
    expect(recorded).toEqual(appended);
  });

  it("contains as many acknowledged sends as the trial counts", () => {
    const ok = recording.sends.outcome.filter((outcome) => outcome === 1).length;
    expect(ok).toBe(recording.trial.counts.acknowledged);
  });

  it("contains the messages around the finding, each arriving after it was sent", () => {
    const { from, to, messages } = recording.window;
    expect(messages.length).toBeGreaterThan(500);
    expect(recording.focus.at).toBe(recording.trial.outside[0]?.at);
    expect(recording.focus.at).toBeGreaterThan(from);
    expect(recording.focus.at).toBeLessThan(to);
    for (const [sentAt, arrivedAt] of messages) {
      if (arrivedAt >= 0) expect(arrivedAt).toBeGreaterThan(sentAt);
    }
  });

  it("records a given window in a single run", () => {
    const focus = { at: 5_000_000, description: "the cursor" };
    const limits = { focus: 5_000_000, before: 1e6, after: 1e6, itemsBefore: 100, itemsAfter: 100 };
    const options = { trial: trial(), tool, overrides: [], commands: [], window: limits, focus };
    const { window } = recordTrial(options);
    expect(window.messages.length + window.observations.length).toBe(200);
    expect(window.from).toBeLessThan(5_000_000);
    expect(window.to).toBeGreaterThan(5_000_000);
  });
});

describe("a trace for Perfetto", () => {
  const recording = recordTrial({ trial: trial(), tool, overrides: [], commands: [] });
  const { traceEvents } = perfettoTrace(recording);

  it("starts and ends every flow once, in that order", () => {
    const begun = new Map(traceEvents.filter(({ ph }) => ph === "s").map((e) => [e["id"], e.ts]));
    const ended = traceEvents.filter(({ ph }) => ph === "f");
    expect(ended.length).toBe(begun.size);
    for (const { ts, ...event } of ended) {
      expect(ts).toBeGreaterThan(begun.get(event["id"]) as number);
    }
  });

  it("gives every slice a time and a duration, and every process a name", () => {
    const named = new Set(
      traceEvents.filter(({ name }) => name === "process_name").map(({ pid }) => pid),
    );
    for (const { ph, pid, ts, dur } of traceEvents) {
      expect(named.has(pid)).toBe(true);
      if (ph === "X") expect(ts !== undefined && dur !== undefined && dur > 0).toBe(true);
    }
    expect(traceEvents.some(({ name }) => name.startsWith("kill b"))).toBe(true);
  });
});

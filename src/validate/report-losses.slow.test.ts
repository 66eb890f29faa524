/** A report draws as lost exactly the acknowledged writes that the final reader did not receive. */
import { expect, test } from "vitest";
import { findScenario } from "../campaign/library.ts";
import { prepare } from "../campaign/trial-request.ts";
import { TOOL } from "../campaign/version.ts";
import { runTrial } from "../trial/trial.ts";
import { mainPartition, mainRecord } from "../ui/report/page/subject.ts";
import { Timeline } from "../ui/report/page/timeline.ts";
import { recordTrial } from "../ui/report/recording/recorder.ts";

test.each([
  ["jepsen-2013", "all"],
  ["acks-1-loss", "1"],
  ["acks-1-loss", "0"],
])("%s with acks=%s", (name, acks) => {
  const overrides = [{ key: "acks", value: acks }];
  const trial = prepare({ source: findScenario(name, "/"), overrides }).trialFor("1");
  const unread = new Map<string, number>();
  runTrial({
    ...trial,
    onWorld: ({ world }) => {
      world.observers.on("RecordAcknowledged", ({ value }, _node, at) => unread.set(value, at));
      world.observers.on("RecordsPolled", ({ records }, node) => {
        if (world.nodes[node].name === "final")
          for (const { value } of records) unread.delete(value);
      });
    },
  });
  const recording = recordTrial({ trial, tool: TOOL, overrides, commands: [] });
  const timeline = new Timeline(recording);
  expect(unread.size).toBeGreaterThan(0);
  expect(timeline.clients.flatMap(({ lost }) => lost).sort()).toEqual([...unread.values()].sort());
  expect(timeline.clients.flatMap(({ ok }) => ok)).toHaveLength(
    recording.trial.outcome.acknowledged - unread.size,
  );

  const partition = mainPartition(recording);
  const { offset } = mainRecord(timeline, partition);
  const [{ value, fate }] = timeline.trail(partition).trace(offset).lives;
  expect([unread.has(value), fate]).toEqual([true, "lost"]);
});

import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { brokerConfig } from "../../../src/model/kafka/config.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { segmentPath } from "../decode/log-file.ts";
import { readReport } from "../decode/probe-reports.ts";
import { TopicConfigs } from "../watchers/topic-configs.ts";
import { Chores } from "./chores.ts";
import { LogUpkeep } from "./log-upkeep.ts";

const root = temporaryFolder();
afterAll(() => root.remove());
const COMPACT = { "log.cleanup.policy": "compact" };

/** A leader with two segments of three and two records, which all have one key and are 9 s old. */
function broker(settings = {}, leftovers = []) {
  const directory = mkdtempSync(join(root.path, "logs"));
  const folder = join(directory, "orders-0");
  const records = [{ timestamp: 1_000, key: "k", value: "v", headers: [] }];
  const batches = [0, 1, 2, 3, 4].map((offset) => stampBatch(newBatch({ records }), offset, 0));
  mkdirSync(folder);
  for (const base of [0, 3])
    writeFileSync(segmentPath(folder, base), writeBatches(batches.slice(base, base + 3)));
  for (const name of leftovers) writeFileSync(join(folder, name), "");
  const disk = { failingPrefixes: [], isUnsynced: () => false };
  const problems = [];
  const rule = (problem) => problem && problems.push(problem);
  const upkeep = new LogUpkeep({
    ...{ id: 1, directories: [directory], done: rule, caused: rule },
    config: brokerConfig({ "log.initial.task.delay.ms": 0, ...settings }),
    node: {
      disk,
      context: { wallMillis: () => 10_000 },
    },
    shadow: { partition: () => ({ replica: () => ({ log: { batches } }) }) },
    topics: new TopicConfigs({ onCommitted: () => {} }),
  });
  const checkpoint = (file, offset) =>
    writeFileSync(join(directory, `${file}-offset-checkpoint`), `0\n1\norders 0 ${offset}\n`);
  const report = ({ start = 0, end = 5, active = 3, flushed = 3, unstable = -1 } = {}) =>
    upkeep.reported(
      readReport(
        `replica orders-0 x 1 0 0 [1] 1 ${start} ${end} ${end} ${active} ${flushed} ${unstable}`,
      ),
    );
  const due = () => [...upkeep.chores(0)].map(({ omission }) => omission);
  checkpoint("replication", 5);
  checkpoint("recovery-point", 3);
  upkeep.reported(readReport("applied 9 1"));
  report({ end: 4 });
  due();
  return { upkeep, disk, checkpoint, report, due, problems };
}

it.each([
  [[], {}, {}],
  [["replaced the log start offset 0 in the checkpoint of orders-0"], {}, { start: 1 }],
  [["replaced the recovery point 3 in the checkpoint of orders-0"], {}, { flushed: 5 }],
  [["raised the last stable offset of orders-0 from 2"], {}, { unstable: 2 }],
  [["deleted offsets 0 to 2 of orders-0"], { "log.retention.ms": 8_999 }, {}],
  [[], { "log.retention.ms": 9_000 }, {}],
  [["compacted orders-0 from offset 0"], COMPACT, {}],
  [[], COMPACT, { unstable: 2 }],
  [["flushed orders-0 from offset 3"], { "log.flush.interval.messages": 2 }, {}],
  [["rolled segment 3 of orders-0"], { "log.segment.bytes": 100 }, {}],
])("%j is due with %j and %j", (expected, settings, state) => {
  const { report, due } = broker(settings);
  report(state);
  expect(due().filter((one) => !one.endsWith("flush.ms"))).toEqual(expected);
});

it("the cleaner leaves no key twice, and its checkpoint follows a truncation", () => {
  const { checkpoint, report, due, problems } = broker(COMPACT);
  checkpoint("cleaner", 3);
  due();
  for (const end of [1, 2]) report({ end, active: 0 });
  expect(problems.join()).toMatch(/kept offsets 0 and 1.*cleaner's checkpoint at offset 3$/);
});

it("a cleaner must not repeat its pass without recording any progress", () => {
  for (const firstDirtyOffset of [0, 3]) {
    const { upkeep, checkpoint, problems } = broker(COMPACT);
    checkpoint("cleaner", firstDirtyOffset);
    for (let pass = 0; pass < 20; pass++) upkeep.reported(readReport("cleaned orders-0"));
    expect(problems).toHaveLength(firstDirtyOffset === 0 ? 1 : 0);
  }
});

it("a checkpoint beyond the log start offset must be replaced", () => {
  const { checkpoint, due } = broker();
  checkpoint("log-start", 2);
  expect(due()).toContain("replaced the log start offset 2 in the checkpoint of orders-0");
});

it("work in a healthy directory is due again once the faulty one is offline", () => {
  const { upkeep, disk, due } = broker(COMPACT);
  disk.failingPrefixes = ["data2/"];
  upkeep.turnEnded();
  expect(due()).toEqual([]);
  upkeep.reported(readReport("offline /data2"));
  expect(due()).toContain("compacted orders-0 from offset 0");
});

it.each(["0.log.deleted", "0.log.cleaned", "0.index.swap"])(
  "%s must not survive a start",
  (file) => {
    expect(broker({}, [file]).problems).toEqual([`loaded orders-0 without removing ${file}`]);
  },
);

it("only a broker that has finished its startup must shut down cleanly", () => {
  const { upkeep, report, problems } = broker();
  report();
  for (const expected of [0, 1]) {
    upkeep.heard({ type: "BrokerHeartbeat.response", bytes: new Uint8Array(19) });
    upkeep.stopped();
    expect(problems).toHaveLength(expected);
  }
});

it("a chore is reported once, and progress restarts its time", () => {
  const chores = new Chores();
  const overdue = [..."aabbbb"].map(
    (omission, i) => chores.review([{ omission, withinMs: 1_000 }], i * 1e6).length,
  );
  expect(overdue).toEqual([0, 0, 0, 0, 1, 0]);
});

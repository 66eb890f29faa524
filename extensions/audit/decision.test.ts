/** Tests an audit's decision on real files and hand-built trials. */

import { expect, test } from "vitest";
import { fakeTrial } from "../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../src/trial/outcome/testing/fake-outcome.ts";
import { logDirsOutput } from "../settings-files/cli/testing/tool-output.ts";
import { decideAudit } from "./decision.ts";
import { impactOf } from "./impact.ts";
import { systemIn } from "./testing/memory-disk.ts";

const broker = (id, more = "", quorum = "zk1:2181,zk2:2181,zk3:2181") => `broker.id=${id}
zookeeper.connect=${quorum}
inter.broker.protocol.version=3.9
listeners=SASL_SSL://:9093
sasl.enabled.mechanisms=SCRAM-SHA-512
num.io.threads=16
compression.type=lz4
log.dirs=/data
min.insync.replicas=2
default.replication.factor=3
${more}`;

const SAFE = Object.fromEntries([1, 2, 3].map((id) => [`${id}.properties`, broker(id)]));

function decision(files, changes, question) {
  const outcome = fakeOutcome({ acknowledged: 10 });
  const trial = { ...fakeTrial("a", { seed: "1" }), outcome, ...changes };
  const impacts = new Map([[{ name: "crash", title: "crash" }, impactOf([{ attack: {}, trial }])]]);
  return decideAudit(
    { system: systemIn(files), impacts },
    { remedyFor: () => "a flag", ...question },
  );
}

const IMPOSSIBLE = [
  ["a missing broker", { ...SAFE, "3.properties": broker(2) }, {}],
  [
    "a setting that one broker lacks",
    { ...SAFE, "3.properties": broker(3, "unclean.leader.election.enable=false") },
    {},
  ],
  ["files without a setting", { "server.properties": "num.io.threads=8" }, {}],
  [
    "a setting that is not simulated",
    { ...SAFE, "3.properties": broker(3, "remote.log.storage.system.enable=true") },
    {},
  ],
  ["no acknowledged write", SAFE, { outcome: fakeOutcome({ acknowledged: 0, refused: 9 }) }],
  ["an unfinished trial", SAFE, { status: "inconclusive", why: "it ran out of events" }],
];

test.each(["loss", "duplicate", "unavailable>30s"])(
  "--fail-on %s passes only while every requirement can be met",
  (condition) => {
    const question = { failOn: [condition] };
    expect(decision(SAFE, {}, question)).toMatchObject({ exitCode: 0, untested: [] });
    for (const [name, files, changes] of IMPOSSIBLE) {
      const { exitCode, untested } = decision(files, changes, question);
      expect([name, exitCode, untested.length > 0]).toEqual([name, 2, true]);
    }
  },
);

test("without a condition, an unknown value is only reported", () => {
  expect(decision(IMPOSSIBLE[0][1], {}, { failOn: [] }).exitCode).toBe(0);
});

const share = (status, records) => ({
  cause: status === "known-bug" ? "a-bug" : "acks-1",
  status,
  reason: "",
  records,
});
const OF_BUG = {
  status: "known-bug",
  outside: [{ check: "NoAcknowledgedWriteLost", bug: { name: "a-bug" } }],
};
const withLosses = (...losses) => ({
  ...OF_BUG,
  losses,
  outcome: fakeOutcome({ acknowledged: 10, lost: losses.length }),
});
const LOSS = withLosses(share("known-bug", 1));
const MIXED = withLosses(share("known-bug", 1), share("expected", 1));
const DUPLICATE = {
  ...OF_BUG,
  harms: [{ ...share("known-bug", 1), figure: "duplicated" }],
  outcome: fakeOutcome({ acknowledged: 10, duplicated: 1 }),
};

test.each([
  ["loss", [], false, 1, LOSS],
  ["loss", ["duplicate"], false, 1, LOSS],
  ["loss", ["loss"], true, 0, LOSS],
  ["loss beside another", ["loss"], true, 1, MIXED],
  ["duplicate", [], false, 0, DUPLICATE],
  ["duplicate", ["duplicate"], false, 1, DUPLICATE],
  ["duplicate", ["duplicate", "known-bug"], true, 0, DUPLICATE],
])(
  "a known bug's %s, with --fail-on %j and allowed: %s, exits with %i",
  (_, failOn, allowKnownBugs, code, trial) => {
    expect(decision(SAFE, trial, { failOn, allowKnownBugs }).exitCode).toBe(code);
  },
);

test.each([
  ["resync>1m", 5e9, 2],
  ["under-replicated>1m", 5e9, 2],
  ["under-replicated>1m", 0, 0],
  ["loss", 5e9, 0],
])("%s with a topic of %d bytes exits with %d", (condition, size, exitCode) => {
  const logs = logDirsOutput([1, 2, 3], [{ name: "a", replicas: [[1, 2, 3]], size: [size] }]);
  expect(decision({ ...SAFE, "logs.txt": logs }, {}, { failOn: [condition] }).exitCode).toBe(
    exitCode,
  );
});

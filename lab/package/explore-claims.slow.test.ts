import { readFileSync } from "node:fs";
import fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { explore as exploreInTest } from "../../entries/testing.ts";
import { exploreIn, variantIn } from "../../src/cli/testing/explore.ts";
import { REPLICATION_PROPERTIES } from "../../src/trial/steps/checks/replication-properties.ts";
import { sized, soakOnly, subset } from "../../src/util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const explore = (line) => exploreIn(folder, line);
const replay = async ({ file }) => (await folder.trial("replay", file)).code;
const headlineOf = (screen) =>
  screen.split(/ (?:Cause|Loss|Reordering|Duplicates|Outages|Searched|Writes|Property) /)[0];
const foundIn = ([{ rows }]) => rows.at(-1).counterexamples;

describe("a known bug that needs a timeout", () => {
  it.each([
    ["", 0],
    [" --fail-on proposal-forgotten", 0],
    [" --fail-on reorder", 1],
    [" --fail-on known-bug", 1],
    [" --fail-on renumbered-after-timeout", 1],
    ...soakOnly(
      [" --fail-on loss", 0],
      [" --fail-on reorder,duplicate --set max.in.flight.requests.per.connection=1", 0],
    ),
  ])("with the flags%s exits with %i", async (flags, expected) => {
    expect((await explore(`--faults 1${flags}`)).code).toBe(expected);
  });

  it.each(["kafka=4.4", ...soakOnly("timeouts=fast", "delivery.timeout.ms=2147483647")])(
    "is in the headline with %s, and replays",
    async (setting) => {
      const { screen, answers } = await explore(`--faults 1 --set ${setting}`);
      expect(headlineOf(screen)).toMatch(
        /^HOLDS no record is lost .*; (the known bug [a-z-]+|2 known bugs) can .* records$/,
      );
      expect(screen).toContain("1 fault: bug producer-state-lost");
      for (const found of answers[0].timeouts.counterexamples) expect(await replay(found)).toBe(1);
    },
  );
});

it.each([
  ["acks=0 --set replicationFactor=1 --only stop", "loss"],
  ["acks=0 --fail-on reorder", "reorder"],
  ["enable.idempotence=false --set retries=0", "reorder"],
  ...soakOnly(
    ["acks=0 --set replicationFactor=1", "loss"],
    ["acks=0 --set replicationFactor=1 --only stop --kafka 4.4", "loss"],
  ),
])("other harm that needs a timeout is a violation, with %s", async (flags, harm) => {
  const { code, answers } = await explore(`--faults 1 --set ${flags}`);
  const [found] = answers[0].rows[0].counterexamples;
  expect([code, found.harm, await replay(found)]).toEqual([1, harm, 1]);
});

it.each(["kill", ...soakOnly("stop", "power-off")])(
  "a %s can come between an append and its response",
  async (fault) => {
    const settings =
      "--set replicationFactor=1 --set enable.idempotence=false --set flush.messages=1";
    expect((await explore(`${settings} --faults 1 --only ${fault} --fail-on duplicate`)).code).toBe(
      1,
    );
  },
);

describe("a variant", () => {
  it("is refuted by its sample if it needs a longer log", async () => {
    const rule =
      "readLimit: ({ logEndOffset }, kafka) => (logEndOffset > 8 ? logEndOffset : kafka())";
    const { code, screen, answers } = await explore(
      `${variantIn(folder, "long", `${rule}, acceptWrite: () => true`)} --faults ${sized(1, 3)}`,
    );
    expect([code, await replay(answers[0].sample.found)]).toEqual([1, 1]);
    expect(screen).toMatch(/^VIOLATED in a trial with/);
  });

  it("has its untested decisions in the headline", async () => {
    const flag = variantIn(folder, "partly", "flush: () => true, joinIsr: (_, kafka) => kafka()");
    expect(headlineOf((await explore(`${flag} --faults 0`)).screen)).toMatch(
      /^INCONCLUSIVE your joinIsr never decided differently/,
    );
  });

  it.each(["at(-1)", ...soakOnly("at(0)")])(
    "is not blamed for electing the replica %s once no copy is left",
    async (choice) => {
      const rule = `electLeader({ candidates, isr, elr, logEndOf }, kafka) {
      if (isr.length + elr.length > 0) return kafka();
      const longest = Math.max(...candidates.map((id) => logEndOf(id).endOffset));
      return candidates.length < 2 ? null : candidates.filter((id) => logEndOf(id).endOffset === longest).${choice};
    }`;
      const flag = variantIn(folder, `waits-${choice.length}`, rule);
      expect((await explore(`${flag} --kafka 4.4 --set replicationFactor=2 --faults 2`)).code).toBe(
        0,
      );
    },
  );

  it.each([
    ["needs-all", "acceptWrite: ({ isr }) => isr.length === 3"],
    ...soakOnly(
      ["never-joins", "joinIsr: () => false"],
      [
        "hates-lag",
        "acceptWrite: ({ replicas, maxLagMs }, kafka) => kafka() && !replicas.some(({ lagMs }) => lagMs > maxLagMs && Number.isFinite(lagMs))",
        "4.4",
      ],
    ),
  ])("that gives up availability fails only on request (%s)", async (name, rule, kafka = "3.9") => {
    // With one fault, the last rule first differs from Kafka after it, which is inconclusive.
    const faults = name === "hates-lag" ? 2 : sized(1, 2);
    const line = `${variantIn(folder, name, rule)} --kafka ${kafka} --faults ${faults} --only kill,stall`;
    const { code, screen } = await explore(line);
    expect([code, headlineOf(screen)]).toEqual([
      0,
      expect.stringContaining("no write is acknowledged"),
    ]);
    const asked = await explore(`${line} --fail-on unavailable`);
    expect([asked.code, await replay(asked.answers[0].outages.counterexamples[0])]).toEqual([1, 1]);
  });
});

it.each([
  ...soakOnly(["--faults 1", []]),
  ["--faults 1 --set min.insync.replicas=3 --kafka 3.6", ["write-outage"]],
  ["--set replicationFactor=1", ["write-outage", "read-outage"]],
  ["--set replicationFactor=1 --down 0", []],
  ["--faults 1 --only rack --set cluster.racks=[a,b] --kafka 3.6", ["write-outage"]],
  ...soakOnly(
    ["--down 2 --only stop --set min.insync.replicas=1", []],
    ["--faults 1 --only rack --set cluster.racks=[a,b,c]", []],
  ),
])("availability with %s has the outages %j", async (flags, expected) => {
  const { code, answers } = await explore(`--fail-on unavailable ${flags}`);
  expect([code, foundIn(answers).map(({ harm }) => harm)]).toEqual([
    Math.sign(expected.length),
    expected,
  ]);
  for (const found of foundIn(answers)) expect(await replay(found)).toBe(1);
});

it.each(["a,a,b", `["a",'a',b]`, ...soakOnly("[a,a,b]", "[b,a,a]")])(
  "reads %s as two racks",
  async (racks) => {
    const { code, answers } = await explore(
      `--fail-on unavailable --faults 1 --only rack --set cluster.racks=${racks}`,
    );
    expect([code, new Set(answers[0].racks)]).toEqual([1, new Set(["a", "b"])]);
  },
);

it("claims a recovery with no more brokers down than the topic can spare", async () => {
  const premises = [
    "--only pause",
    "--only stall,kill",
    "--only stop --at-most stop=1",
    "--only fast-restart",
    "--only power-off",
  ];
  const claimed = new Set();
  const property = fc.asyncProperty(
    fc.constantFrom(...premises),
    fc.nat(2),
    fc.nat(2),
    fc.nat(1),
    async (premise, down, faults, spare) => {
      const settings = `--set replicationFactor=2 --set min.insync.replicas=${2 - spare}`;
      const { code, screen } = await explore(
        `--fail-on unavailable ${premise} --down ${down} --faults ${faults} ${settings}`,
      );
      fc.pre(code === 0);
      const count = Number(/(\d) brokers? stays? down/.exec(headlineOf(screen))?.[1] ?? 0);
      claimed.add(count);
      expect(count).toBeLessThanOrEqual(spare);
    },
  );
  await fc.assert(property, { numRuns: sized(4, 60), endOnFailure: true });
  expect(claimed).toEqual(new Set([0, 1]));
}, 600_000);

it.each([2, ...soakOnly(3)])(
  "blames a variant only for the part of an outage that Kafka lacks, with %i replicas",
  async (count) => {
    const flag = variantIn(folder, "no-elections", "electLeader: () => null");
    const settings = `--set replicationFactor=${count} --set min.insync.replicas=${count}`;
    const { answers } = await explore(`${flag} ${settings} --faults 1 --only stop`);
    const { steps } = answers[0].outages.counterexamples.find(
      ({ harm }) => harm === "write-outage",
    );
    expect(steps.map(({ step }) => step)).toEqual(["stop b1", "restart b1"]);
  },
);

it.each([
  ["--also power-off", 1],
  ["--also power-off --allow-known-bugs", 0],
  ...soakOnly(["--also wipe-disk --fail-on loss --set timeouts=fast", 1]),
])("with %s, a missed restart is in the headline, and exits with %i", async (flags, expected) => {
  const { code, screen } = await explore(`--faults 1 ${flags}`);
  expect([code, headlineOf(screen)]).toEqual([
    expected,
    expect.stringContaining("restart-unnoticed"),
  ]);
});

describe("a property", () => {
  it("from the manual is refuted by one election", async () => {
    const path = new URL("../../examples/high-watermark-claim.ts", import.meta.url);
    folder.write("manual.ts", readFileSync(path, "utf8"));
    const { code, answers } = await explore("--property ./manual.ts --faults 1");
    expect([code, await replay(foundIn(answers)[0])]).toEqual([1, 1]);
  });

  it.each([
    ["kill", "violated"],
    ["stop", "held"],
  ])("that no member of the ISR is down after a %s is %s", (fault, expected) => {
    const property = ({ isr, replicas }) => isr.every((id) => replicas[id - 1].isUp);
    expect(exploreInTest({ property, faults: 1, only: [fault] }).verdict).toBe(expected);
  });

  it.each([
    [true, "violated"],
    [false, "held"],
  ])(
    "that a leader never returns, with auto.leader.rebalance.enable=%s, is %s",
    (isOn, verdict) => {
      const property = (now, before) => now.leader !== 1 || before.leader === 1;
      const set = { "auto.leader.rebalance.enable": isOn };
      const { answers } = exploreInTest({ property, set, faults: 1, only: ["stop"] });
      expect(answers).toMatchObject([{ verdict, warnings: [] }]);
    },
  );

  it("is not dropped for a second one", async () => {
    const { screen } = await explore("--property EnoughCopies --property LeaderInIsr");
    expect(screen).toContain("expected one, found EnoughCopies, LeaderInIsr");
  });

  it.each(subset(Object.keys(REPLICATION_PROPERTIES), (_, i) => i % 4 === 0))(
    "%s holds for Kafka",
    async (name) => {
      expect((await explore(`--property ${name} --faults 1`)).code).toBe(0);
    },
  );

  it.each([
    ["NoAcknowledgedWriteLost", { acknowledge: () => "acknowledge" }],
    ["EnoughCopies", { acknowledge: () => "acknowledge" }],
    ["NoCommittedRecordLost", { highWatermark: ({ logEndOffset }) => logEndOffset }],
    ...soakOnly(["OffsetImmutability", { highWatermark: ({ logEndOffset }) => logEndOffset }]),
    ["HighWatermarkBelowIsr", { highWatermark: ({ logEndOffset }) => logEndOffset }],
    ["ReadBelowHighWatermark", { readLimit: ({ logEndOffset }) => logEndOffset }],
    ["FollowerHighWatermark", { followerHighWatermark: ({ logEndOffset }) => logEndOffset }],
    ["LeaderFromIsr", { electLeader: ({ candidates }, kafka) => kafka() ?? candidates[0] ?? null }],
    ["LogMatching", { detectDivergence: () => false }],
  ])("%s fails for a change that breaks it", (property, decisions) => {
    const { verdict } = exploreInTest({
      property,
      variant: { name: "broken", ...decisions },
      cwd: folder.path,
    });
    expect(verdict).toBe("violated");
  });

  it("in a file fails the replay until it is corrected", async () => {
    folder.write("claim.ts", "export default (now, before) => now.leader === before.leader;");
    const { code, answers } = await explore("--property claim.ts");
    const [found] = foundIn(answers);
    expect([code, found.faults, await replay(found)]).toEqual([1, 1, 1]);
    folder.write(
      "claim.ts",
      "export default (now, before) => now.leaderEpoch >= before.leaderEpoch;",
    );
    expect(await replay(found)).toBe(0);
  });

  it("may be a function, and is also searched with timeouts", () => {
    const property = ({ replicas }) =>
      replicas.every(({ log }) => new Set(log).size === log.length);
    expect(exploreInTest({ property, faults: 1, cwd: folder.path }).verdict).toBe("violated");
  });

  it.each([
    ["(now) => !(now.replicas[0].highWaterMark > 1)", /bad.ts:1: .*no field "highWaterMark"/],
    ["(now) => { now.isr.length > 1 }", /must return true or false/],
    ["{}", /expected export default/],
  ])("%s is an error", async (code, message) => {
    folder.write("bad.ts", `export default ${code};`);
    expect(await explore("--property bad.ts")).toMatchObject({
      code: 64,
      screen: expect.stringMatching(message),
    });
  });

  it("that does not apply is inconclusive", async () => {
    expect((await explore("--property EnoughCopies --set acks=1")).code).toBe(2);
  });
});

it.each([
  ["--kafka 4.4 --set replicationFactor=2 --also power-off", 1],
  ["--kafka 4.4 --set replicationFactor=2 --only stall --at-most power-off=1", 0],
  ...soakOnly(
    ["--only kill,power-off --mode kraft", 0],
    ["--also power-off", 1],
    ["--only kill --set replicationFactor=5 --faults 1", 0],
  ),
])("the premise %s exits with %i", async (flags, expected) => {
  expect((await explore(`--faults 2 ${flags} --fail-on loss`)).code).toBe(expected);
});

it.each([
  ["--property CompactionKeepsLatest", "EnoughCopies"],
  ["--fail-on lag>5", "the search cannot measure this"],
  ["--only kil", 'Did you mean "kill"'],
  ["--at-most kill", "such as power-off=1"],
  ["--also rack", "cluster.racks"],
  ["--down 2", "--fail-on unavailable"],
])("rejects %s", async (line, message) => {
  expect(await explore(line)).toMatchObject({ code: 64, screen: expect.stringContaining(message) });
});

it.each(["stall", ...soakOnly("block-fetches")])(
  "--only %s takes that fault in every search",
  async (word) => {
    const topic = "--set replicationFactor=2 --set min.insync.replicas=1";
    const line = `${topic} --fail-on unavailable --only ${word} --at-most stop=1`;
    expect((await exploreIn(folder, line)).code).toBe(1);
  },
);

it.each([
  [
    "3.9",
    "acceptWrite: (p, kafka) => kafka() && (p.isr.length === 3 || p.logEndOffset < 50)",
    "",
    2,
  ],
  [
    "4.4",
    "acknowledge: (p, kafka) => p.replicas.every((r) => p.logEndOffset - r.logEndOffset < 50) ? kafka() : 'wait'",
    " --fail-on unavailable",
    1,
  ],
])("on Kafka %s, the headline has the outage of %s", async (kafka, decisions, flags, expected) => {
  const variant = variantIn(folder, `late-outage-${expected}`, decisions);
  const line = `--kafka ${kafka} ${variant} --faults 1${flags}`;
  const { code, screen, answers } = await exploreIn(folder, line);
  expect([code, screen]).toEqual([
    expected,
    expect.stringMatching(/^\w+ (.*Not counted: )?in a trial with 1 fault, writes stop until b\d/),
  ]);
  const undo = folder.enter();
  const replay = await folder.trial("replay", answers[0].sample.found.file).finally(undo);
  expect(replay.code).toBe(1);
});

it("a pass says that it has searched a variant for only one of several partitions", async () => {
  const variant = variantIn(folder, "even", "flush: ({ partition }) => partition % 2 === 0");
  const { screen } = await exploreIn(folder, `${variant} --set partitions=4 --faults 0`);
  expect(screen).toMatch(
    /^HOLDS .* Assumed .* in the search, every partition is treated like partition 0/,
  );
});

describe("settings that the search does not read", () => {
  it.each([
    ["max.request.size=1", 2],
    ["max.request.size=5000", 0],
    ...soakOnly(
      ["max.message.bytes=10", 2],
      ["buffer.memory=100", 2],
      ["cleanup.policy=compact", 0],
    ),
  ])("with %s, it exits with %i, as a trial does", async (setting, expected) => {
    const flags = `--set ${setting} --fail-on loss`;
    const trial = await folder.trial(
      ..."run healthy --seed 1 --set duration=2s".split(" "),
      ...flags.split(" "),
    );
    expect([(await explore(`--faults 0 ${flags}`)).code, trial.code]).toEqual([expected, expected]);
  });

  it.each(["max.request.size=10", ...soakOnly("max.message.bytes=10")])(
    "names %s before any unconfirmed harm",
    async (setting) => {
      const { screen } = await explore(
        `--set ${setting} --fail-on loss --faults 2 --only stall,kill`,
      );
      expect(screen).toMatch(/^INCONCLUSIVE no write is acknowledged even without a fault/);
    },
  );

  it.each([
    ["consumers: [{ group: billing }]", true],
    ["consumers: [{}]", false],
    ...soakOnly(
      ["transfers: {}", true],
      ["cluster: { config: { offsets.topic.replication.factor: 1 } }", true],
    ),
  ])("with %s, a pass about outages needs the coordinators: %s", async (line, isNeeded) => {
    folder.write("own.yaml", `topics: [{ name: orders }]\n${line}\n`);
    const { screen } = await explore("own.yaml --faults 1 --fail-on unavailable");
    expect(screen.includes("loses its coordinator")).toBe(isNeeded);
  });
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { SEARCHED } from "../../explore/partition/configurations.ts";
import { ALL_RELEASES } from "../../scenario/cluster/kafka-release.ts";
import { soakOnly, subset } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";
import { exploreIn, variantIn } from "../testing/explore.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const explore = (line) => exploreIn(folder, line);
const variant = (name, decisions) => variantIn(folder, name, decisions);

describe("a change to a quorum", { timeout: 300_000 }, () => {
  it.each([
    ["commits-alone", "zabCommit: ({ acks }) => acks >= 1", "", "loss", 1],
    ...soakOnly([
      "counts-unsynced",
      "zabCommit: (p) => p.acks + Number(!p.hasLeaderAck) >= 2",
      "",
      "loss",
      1,
    ]),
    ["leader-commits", "kraftCommit: ({ logEndOffset }) => logEndOffset", "", "loss", 1],
    [
      "old-epochs-count",
      "kraftCommit: ({ voterEndOffsets }) => voterEndOffsets[1]",
      "",
      "divergence",
      3,
    ],
    ...soakOnly([
      "two-of-five",
      "kraftCommit: (l) => l.voterEndOffsets[1]",
      " --mode kraft --set cluster.controllers=5",
      "loss",
      1,
    ]),
    [
      "trusts-pre-vote",
      "kraftVote: (v, kafka) => (v.isPreVote ? kafka() : !v.hasVotedForOther)",
      " --kafka 4.4",
      "loss",
      1,
    ],
  ])(
    "%s is refuted, and its counterexample replays",
    async (name, decisions, flags, harm, faults) => {
      const { code, answers } = await explore(`${variant(name, decisions)}${flags}`);
      expect([code, answers.length, answers[0].subject]).toEqual([1, 1, "quorum"]);
      const [found] = answers[0].rows[0].counterexamples;
      expect(found).toMatchObject({ harm, faults, cause: null });
      const replayed = await folder.trial("replay", "store/latest/failure.json", "--json");
      const { fingerprint } = JSON.parse(readFileSync(join(folder.path, found.file), "utf8"));
      expect([replayed.code, JSON.parse(replayed.out).fingerprint]).toEqual([1, fingerprint]);
      expect(replayed.err).not.toMatch(/Held .*no acknowledged write lost/);
    },
  );

  it("holds up to a stated bound, and is not refuted by ZooKeeper's own bug", async () => {
    const flag = variant("with-leader", "zabCommit: (p, kafka) => p.hasLeaderAck && kafka()");
    const { code, screen, answers } = await explore(`${flag} --faults 2`);
    expect([code, answers[0].comparedPaths]).toEqual([0, 4]);
    expect(screen).toMatch(
      /^HOLDS with 3 ZooKeeper servers and up to 2 faults.*own: .*kept-uncommitted/,
    );
  });

  it.each([
    [
      "zabCommit: ({ acks }) => acks >= 2",
      "--faults 1",
      "never decided differently from ZooKeeper with 3",
    ],
    ["kraftCommit: (l) => l.highWatermark", "--faults 1", "no write reaches every server"],
    ["kraftCommit: (l) => l.voterEndOffsets[2]", "--faults 1 --also wipe-disk", "loses no disk"],
    ["kraftCommit: (l) => l.voterEndOffsets[2]", "--faults 9 --budget 1s", "used up its budget"],
  ])("%s is inconclusive with %s", async (decisions, flags, reason) => {
    const { code, screen } = await explore(
      `${variant(`doubt-${reason.length}`, decisions)} ${flags}`,
    );
    expect([code, screen]).toEqual([2, expect.stringContaining(reason)]);
  });

  it("is searched beside the partition, if the variant changes both", async () => {
    const flag = variant(
      "both",
      "kraftCommit: (l) => l.voterEndOffsets[2], readLimit: (l) => l.logEndOffset",
    );
    const { code, answers } = await explore(`${flag} --faults 1`);
    expect([code, ...answers.map(({ subject, verdict }) => `${subject} ${verdict}`)]).toEqual([
      1,
      "partition violated",
      "quorum held",
    ]);
  });

  it.each([
    "zabVote: ({ offered: a, current: b }, kafka) => (a.zxid === b.zxid && a.epoch === b.epoch ? a.server < b.server : kafka())",
    ...soakOnly("zabCommit: ({ acks, ensembleSize }) => acks === ensembleSize"),
  ])(
    "%s has ZooKeeper's bug within the bound, although it differs on the way",
    async (decisions) => {
      const { answers } = await explore(
        `${variant(`differs-${decisions.length}`, decisions)} --faults 2`,
      );
      expect(answers).toMatchObject([
        { verdict: "held", knownBugs: [], rows: [{ ofKafka: [{ faults: 2 }] }] },
      ]);
    },
  );

  it.each(subset(ALL_RELEASES, ({ name }) => ["2.8", "3.9", "4.4"].includes(name)))(
    "is searched on Kafka $name, or rejected for its lack of KRaft",
    async ({ name, modes }) => {
      const flag = variant("all-voters", "kraftCommit: (l) => l.voterEndOffsets[2]");
      const { code, screen, answers = [] } = await explore(`${flag} --kafka ${name} --faults 0`);
      if (modes.includes("kraft")) expect([code, answers[0].notes]).toEqual([0, []]);
      else expect([code, screen]).toEqual([64, expect.stringContaining("has no KRaft quorum")]);
    },
  );

  it("counts the calls that have kept the first write from committing", async () => {
    const flag = variant(
      "lags",
      "kraftCommit: (l, kafka) => Math.min(kafka(), l.logEndOffset - 1)",
    );
    const { answers } = await explore(flag);
    expect(answers[0].variant.decisions[0].differed).toBeGreaterThan(0);
  });

  it.each([...Object.values(SEARCHED).flat(), "log.retention.ms", "tickTime"])(
    "has a note on the setting %s",
    async (key) => {
      const flag = variant("all-voters", "kraftCommit: (l) => l.voterEndOffsets[2]");
      const value = /enable/.test(key)
        ? /unclean|eligible/.test(key)
        : ({ acks: 1, "min.insync.replicas": 3 }[key] ?? 4);
      const field = key === "tickTime" ? "cluster.zookeeperConfig.tickTime" : key;
      const { answers } = await explore(`${flag} --faults 0 --set ${field}=${value}`);
      expect(answers[0].notes.join()).toContain(key.replace("flush.messages", "flush"));
    },
  );

  it("is rejected for more than five servers", async () => {
    const flag = variant("seven", "zabCommit: ({ acks }) => acks >= 2");
    const { code, screen } = await explore(`${flag} --set cluster.zookeeper=7`);
    expect([code, screen]).toEqual([64, expect.stringContaining("takes at most 5")]);
  });
});

describe("a scenario without topics", { timeout: 300_000 }, () => {
  it("has its ensemble searched past a known bug", async () => {
    const { code, screen, answers } = await explore("zookeeper-search --faults 2 --verbose");
    const [{ exhausted, counterexamples }] = answers[0].rows;
    expect([code, exhausted]).toEqual([1, 2]);
    expect(counterexamples).toMatchObject([{ cause: "zookeeper-kept-uncommitted", faults: 2 }]);
    expect(screen).toMatch(/chooses cluster.zookeeper at random.*does not use snapCount/);
    expect((await folder.trial("replay", counterexamples[0].file)).code).toBe(1);
  });

  it("has its controllers searched", async () => {
    folder.write(
      "quorum.yaml",
      "name: quorum\nkafka: 4.4\ncluster: { brokers: 1, controllers: 4 }\ntopics: []\n",
    );
    const { code, answers } = await explore("quorum.yaml --faults 1");
    expect([code, answers]).toMatchObject([0, [{ mode: "kraft", servers: 4 }]]);
  });
});

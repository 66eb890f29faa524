import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { storedExamples, trialProperty } from "../../api/fast-check/index.ts";
import { Store } from "../../campaign/files/store.ts";
import { Exploration } from "../../explore/exploration.ts";
import { sized, soakOnly } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";
import { exploreIn, variantIn } from "../testing/explore.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const explore = (line) => exploreIn(folder, line);
const variant = (name, decisions) => variantIn(folder, name, decisions);

const faultsOf = ({ rows }) =>
  rows.map(({ counterexamples }) => counterexamples[0]?.faults ?? null);

describe("settings", { timeout: 300_000 }, () => {
  it.each([
    "{ kill: b1, when: high-watermark(orders-0) reaches 9000 }",
    "{ pause: b1, at: 9s, for: 1s }",
  ])("do not hold if the ordinary trials miss %s", async (fault) => {
    const scenario = `timeouts: fast\nduration: 2s\ntopics: [{ name: orders }]\nproducers: [{ rate: 2 }]`;
    folder.write("missed.yaml", `${scenario}\nfaults: [${fault}]`);
    const { code, screen } = await explore("missed.yaml --faults 0 --fail-on loss");
    expect([code, screen]).toEqual([2, expect.stringContaining("never fired")]);
  });

  it("are searched without damage to disks, unless --also names one", async () => {
    const { code, screen, answers } = await explore("--faults 2");
    expect([code, faultsOf(answers[0]), answers[0].faults]).toEqual([0, [null], 2]);
    expect(screen).toMatch(
      /^HOLDS no record is lost with up to 2 crashes, .* Searched .* 3 records Tried .* Settings orders: 3 replicas.* Assumed .* Beyond .* Next /,
    );
    expect(screen).toContain("missed-deposition");
    expect(screen.split(" Next ")[0]).not.toMatch(/safe|prove|power|wipe/i);
    const [, next] = / Next .*? trial explore (.*?) Replay /.exec(screen);
    expect(next).toBe("--also power-off --faults 2");
    expect((await explore(next)).code).toBe(1);
  });

  it.each(["power-off", ...soakOnly("wipe-disk")])(
    "lose a record to one %s when writes time out",
    async (fault) => {
      const timed = await explore(`--faults 1 --fail-on loss --also ${fault} --verbose`);
      expect(timed.screen).toContain(`Timeouts a loss takes 1 fault: ${fault}-unnoticed b1`);
      expect(timed.screen).toMatch(new RegExp(` Faults .* ${fault}, `));
      expect(timed.answers[0].rows.map(({ damage }) => damage)).toEqual(["none", fault]);
    },
  );

  it.each([
    ["--set replicationFactor=2 --only stop", 3, "3 shutdowns"],
    ...soakOnly([
      "--set replicationFactor=4 --only stall,stop --at-most stop=1",
      2,
      "2 stalls or shutdowns",
    ]),
  ])("with %s hold for all %i faults that were asked about", async (flags, faults, words) => {
    const { screen, answers } = await explore(`${flags} --fail-on loss --faults ${faults}`);
    expect(screen).toContain(`HOLDS no record is lost with up to ${words} `);
    expect(answers).toMatchObject([
      { faults, faultsWithRebalances: faults, timeouts: { exhausted: faults } },
    ]);
  });

  it.each([
    ["--kafka 4.4 --set cluster.combined=true", "no controller fails with its broker"],
    ["--set producer.id.expiration.ms=1000", "no retry comes after producer.id.expiration.ms"],
    ...soakOnly([
      "--set delivery.timeout.ms=100000000",
      "no retry comes after producer.id.expiration.ms",
    ]),
  ])("hold with %s, and the search assumes that %s", async (flags, proviso) => {
    const { screen } = await explore(`${flags} --faults 0 --fail-on loss`);
    expect(screen).toMatch(new RegExp(`^HOLDS .* Assumed .* in the search, ${proviso}`));
    expect(screen).not.toContain("as long as");
  });

  it.each([
    ["acks=1", "loss", 1],
    ["enable.idempotence=false", "duplicate", 1],
    ["enable.idempotence=false", "reorder", 2],
    ...soakOnly(["acks=0", "loss", 1]),
  ])("with %s have a %s", async (setting, harm, faults) => {
    const { code, answers } = await explore(
      `--set ${setting} --faults ${faults} --fail-on ${harm}`,
    );
    const found = answers[0].rows[0].counterexamples.find((one) => one.harm === harm);
    expect([code, found?.faults <= faults]).toEqual([1, true]);
    expect((await folder.trial("replay", found.file)).code).toBe(1);
  });

  it.each([
    ["", "crash, pause or network fault"],
    ...soakOnly(
      [" --also power-off", "crash, pause, network fault or power loss"],
      [" --also wipe-disk", "crash, pause, network fault or lost disk"],
    ),
    [" --also wipe-disk --also power-off", "crash, pause, network fault, power loss or lost disk"],
  ])("hold with a headline that names the faults that count%s", async (flags, scope) => {
    const { screen, answers } = await explore(
      `--set replicationFactor=1 --set acks=0 --set enable.idempotence=false --fail-on duplicate --faults 1${flags}`,
    );
    expect(screen.split("Searched")[0]).toBe(
      `HOLDS no record is duplicated with up to 1 ${scope} `,
    );
    expect(answers[0].notes).toEqual([]);
  });

  it("that decide the answer are not called unused", async () => {
    const { answers } = await explore("--set default.replication.factor=2 --faults 0");
    expect(answers).toMatchObject([{ replicas: 2, notes: [] }]);
  });

  it.each(["3.9", ...soakOnly("2.8", "4.0", "4.4")])(
    "of Kafka %s are named only if you gave them",
    async (kafka) => {
      const notesWith = async (more) =>
        (await explore(`--kafka ${kafka} --faults 0${more}`)).answers[0].notes;
      expect(await notesWith("")).toEqual([]);
      expect(await notesWith(" --set linger.ms=7")).toEqual([
        expect.stringMatching(/: linger.ms$/),
      ]);
    },
  );

  it("get one answer for each topic that differs, and the worst decides", async () => {
    const topics = "[{ name: a, replicationFactor: 2 }, { name: b }, { name: c }]";
    const producers = "[{ topics: [a], config: { acks: 1 } }, { topics: [b, c] }]";
    folder.write("three.yaml", `topics: ${topics}\nproducers: ${producers}\n`);
    const { code, answers, screen } = await explore("three.yaml --faults 1");
    const verdicts = answers.map(({ topic, verdict, replicas }) => [topic, verdict, replicas]);
    expect([code, ...verdicts]).toEqual([1, ["a", "violated", 2], ["b", "held", 3]]);
    expect(screen).toMatch(/ a: RF 2.* violated .* b(, | and )c: RF 3.* holds up to 1 /);
  });

  it("that acknowledge nothing are inconclusive", async () => {
    const { code, screen } = await explore(
      "--kafka 3.6 --set replicationFactor=1 --set min.insync.replicas=2",
    );
    expect([code, screen]).toEqual([2, expect.stringContaining("no write is acknowledged")]);
  });
});

describe("a counterexample", { timeout: 300_000 }, () => {
  it("is a failure for replay, view and storedExamples, and is always the same", async () => {
    const read = () => readFileSync(join(folder.path, "store/latest/failure.json"), "utf8");
    const { screen } = await explore("--kafka 4.4 --set acks=1");
    expect(screen).toMatch(/! b1 is killed b2 2,3 down \[a\] \[a\]/);
    const first = JSON.parse(read());
    await explore("--kafka 4.4 --set acks=1");
    expect(JSON.parse(read()).fingerprint).toBe(first.fingerprint);
    const replayed = await folder.trial("replay", "store/latest/failure.json", "--json");
    expect(JSON.parse(replayed.out).fingerprint).toBe(first.fingerprint);
    await folder.trial("view", "store/latest/failure.json", "--out", "page.html");
    expect(readFileSync(join(folder.path, "page.html"), "utf8")).toMatch(/^<!doctype html>/i);
    const property = trialProperty({}, ({ outcome }) => outcome.lost === 0, { cwd: folder.path });
    const examples = storedExamples(join(folder.path, "store/latest/failure.json"));
    expect(fc.check(property, { examples, numRuns: 1 }).failed).toBe(true);
  });

  it.each([
    ["cluster: { brokers: 6 }", "replicas: [[5, 6, 4]]", "b5"],
    ["cluster: { brokers: 3, firstBroker: 101 }", "replicationFactor: 3", "b101"],
  ])("has the user's brokers with %s and %s, as its file does", async (cluster, topic, leader) => {
    const rest = "timeouts: fast\nduration: 2s\nproducers: [{ rate: 2, config: { acks: 1 } }]";
    folder.write("named.yaml", `${cluster}\ntopics: [{ name: pay, ${topic} }]\n${rest}\n`);
    const { screen, answers } = await explore("named.yaml --faults 1 --fail-on loss --only kill");
    const [{ file, steps }] = answers[0].rows[0].counterexamples;
    expect(steps.map(({ step }) => step)).toEqual([`write ${leader}`, `kill ${leader}`]);
    const replayed = await folder.trial("replay", file);
    expect(replayed.code).toBe(1);
    // The row after the counterexample names every broker.
    for (const text of [screen.split("Tried")[0], replayed.out]) {
      expect(text).toContain(leader);
      expect(text).not.toMatch(/\bb[123]\b/);
    }
  });

  it("of a variant's sample has the user's brokers", async () => {
    const cluster = "timeouts: fast\nduration: 1s\ncluster: { brokers: 7 }";
    folder.write("high.yaml", `${cluster}\ntopics: [{ name: t, replicas: [[7, 4, 5]] }]`);
    const rule =
      "readLimit: ({ logEndOffset }, kafka) => (logEndOffset > 8 ? logEndOffset : kafka())";
    const { answers } = await explore(`high.yaml ${variant("long", rule)} --faults 1`);
    const text = readFileSync(join(folder.path, answers[0].sample.found.file), "utf8");
    expect(text).toMatch(/\bb[457]\b/);
    expect(text).not.toMatch(/\bb[123]\b/);
  });

  it("shows a predicate the brokers from 1 on, and names the user's", async () => {
    folder.write("far.yaml", "cluster: { brokers: 6 }\ntopics: [{ name: t, replicas: [[6, 4]] }]");
    folder.write("first.mjs", "export default ({ replicas }) => replicas[0].isUp;");
    const { answers } = await explore("far.yaml --property ./first.mjs --only kill --faults 1");
    expect(answers[0].rows[0].counterexamples[0].steps.map(({ step }) => step)).toEqual([
      "kill b6",
    ]);
  });

  it("can be a record that a consumer has read", async () => {
    const flag = variant("eager", "readLimit: ({ logEndOffset }) => logEndOffset");
    const { code, answers } = await explore(flag);
    const [{ file, description }] = answers[0].rows[0].counterexamples;
    expect([code, description]).toEqual([1, expect.stringContaining("read by a consumer")]);
    expect((await folder.trial("replay", file)).code).toBe(1);
  });
});

describe("a variant", { timeout: 300_000 }, () => {
  it("is not refuted by the harm that Kafka has too, even with other leaders", async () => {
    const rule =
      "({ candidates, isr }, kafka) => candidates.findLast((id) => isr.includes(id)) ?? kafka()";
    const { code, answers } = await explore(
      `${variant("last", `electLeader: ${rule}`)} --faults 2${sized(" --only stall,kill,power-off,wipe-disk", "")}`,
    );
    expect([code, answers[0].rows.map(({ ofKafka }) => ofKafka.length)]).toEqual([0, [0, 1, 1]]);
  });

  it("is refuted by a row with damage", async () => {
    const flag = variant("lazy", "flush: ({ isLeader }) => !isLeader");
    const { code, answers } = await explore(`${flag} --set flush.messages=1 --faults 2`);
    expect([code, faultsOf(answers[0])]).toEqual([1, [null, 2, null]]);
  });

  it.each([
    ["acks=1", "readLimit: ({ logEndOffset }) => logEndOffset"],
    ...soakOnly(["acks=0", "highWatermark: ({ logEndOffset }) => logEndOffset"]),
  ])(
    "is refuted by a consumer's loss although %s loses acknowledged records",
    async (acks, rule) => {
      const { code, screen } = await explore(
        `${variant(acks.replace("=", ""), rule)} --set ${acks} --faults 1`,
      );
      expect([code, screen]).toEqual([1, expect.stringMatching(/^VIOLATED record b was read/)]);
    },
  );

  it.each([
    ["everyone", "() => true"],
    ...soakOnly(["behind", "({ follower, logEndOffset }) => follower.logEndOffset < logEndOffset"]),
  ])("may remove followers from the ISR without a stall (%s)", async (name, rule) => {
    const flag = variant(name, `leaveIsr: ${rule}`);
    const { code, answers } = await explore(`${flag} --set min.insync.replicas=1 --faults 1`);
    expect([code, faultsOf(answers[0])]).toEqual([1, [null, 1, 1]]);
  });

  it.each([
    ["picky", "acceptWrite: ({ logEndOffset }) => logEndOffset < 2"],
    ...soakOnly(["stuck", "highWatermark: (_, kafka) => Math.min(1, kafka())"]),
  ])("that stops acknowledging is inconclusive (%s)", async (name, rule) => {
    const { code, screen } = await explore(`${variant(name, rule)} --faults 1`);
    expect([code, screen]).toEqual([2, expect.stringContaining("later writes are not")]);
  });

  it("is refuted by an acknowledgment although Kafka loses what consumers have read", async () => {
    const flag = variant(
      "lenient",
      "acknowledge: (_, kafka) => (kafka() === 'wait' ? 'wait' : 'acknowledge')",
    );
    const settings = "--set unclean.leader.election.enable=true --set replica.lag.time.max.ms=5000";
    const { code, screen } = await explore(
      `${flag} --kafka 3.6 ${settings} --faults 2${sized(" --only stall,kill", "")}`,
    );
    expect([code, screen]).toEqual([
      1,
      expect.stringMatching(/^VIOLATED record b was acknowledged/),
    ]);
  });

  it.each([
    ["brokers: 3, racks: [a, b, c]", "partitions: 2, replicas: [[1, 2], [3, 1]]", ["a, b", "c, a"]],
    ...soakOnly(
      ["brokers: 6, racks: [a, a, a, b, b, b]", "replicationFactor: 3", ["a, b, a"]],
      ["brokers: 3, racks: [a, a, b]", "replicas: [[3, 2, 1]]", ["b, a, a"]],
    ),
  ])("sees the racks of the replicas with %s and %s", async (cluster, topic, expected) => {
    folder.write("racks.yaml", `cluster: { ${cluster} }\ntopics: [{ name: t, ${topic} }]\n`);
    const flag = variant("local", "acceptWrite: ({ replicas }) => replicas[0].rack !== null");
    const { answers } = await explore(`racks.yaml ${flag} --faults 0`);
    const racks = answers.map(
      ({ notes }) => /racks, which are always (.*)/.exec(notes.join("\n"))[1],
    );
    expect(racks).toEqual(expected);
  });

  it("that never differs is inconclusive, and the rack that it reads is named", async () => {
    const flag = variant(
      "racks",
      "joinIsr: ({ follower }, kafka) => follower.rack === 'b' || kafka()",
    );
    const { code, screen } = await explore(`${flag} --faults ${sized(1, 2)}`);
    expect(code).toBe(2);
    expect(screen).toMatch(/^INCONCLUSIVE your \w+ never decided differently.* reads racks/);
  });

  it.each([
    [
      "joinIsr: (i, kafka) => kafka() || i.follower.logEndOffset > i.leaderEpochStartOffset",
      "--kafka 4.4 --faults 2",
      "replica.fetch.max.bytes=1",
    ],
    ...soakOnly([
      "joinIsr: (i, kafka) => kafka() || i.follower.logEndOffset === i.leaderEpochStartOffset + 2",
      "--faults 2",
      "replica.fetch.max.bytes=1",
    ]),
    [
      "truncate: (i, kafka) => (i.event === 'restart' && i.highWatermark > 1 ? i.highWatermark : kafka())",
      "--set replicationFactor=1 --faults 1",
      "store their high watermarks",
    ],
    ...soakOnly([
      "truncate: (i, kafka) => (i.event === 'restart' && i.highWatermark === 2 ? 1 : kafka())",
      "--kafka 4.4 --set replicationFactor=1 --faults 1",
      "VIOLATED",
    ]),
  ])("%s is refuted by a partial fetch or a checkpoint", async (decisions, flags, words) => {
    const { code, screen } = await explore(
      `${variant(`late-${decisions.length}`, decisions)} ${flags}`,
    );
    expect([code, screen]).toEqual([1, expect.stringContaining(words)]);
    expect((await folder.trial("replay", "store/latest/failure.json")).code).toBe(1);
  });

  it("that throws is an error", async () => {
    const { code, screen } = await explore(
      variant("broken", "joinIsr() { throw new Error('no'); }"),
    );
    expect([code, screen]).toEqual([64, expect.stringContaining("joinIsr")]);
  });
});

describe("a search that stops early reports the bound that it has finished", () => {
  it("after Ctrl-C", async () => {
    const { code, out } = await folder.interrupted("explore", "--faults", "9");
    expect([code, out]).toEqual([
      2,
      expect.stringMatching(/interrupted[\s\S]*(up\s+to\s+\d|no bound was finished)/),
    ]);
  });

  it("with a remedy that passes", async () => {
    const flags = "--set replicationFactor=2 --fail-on loss --only stop,stall";
    const request = { source: null, variant: null, budgetMs: null, also: [], extensions: [] };
    const exploration = new Exploration({
      ...request,
      overrides: [{ key: "replicationFactor", value: "2" }],
      only: ["stop", "stall"],
      failOn: ["loss"],
      faults: 9,
      hasTrials: false,
      threads: 0,
      store: new Store(folder.path),
    });
    for (const { faults } of exploration.run()) if (faults >= 3) exploration.stop("memory");
    const [{ verdict, untested }] = exploration.answers();
    const [, lower] = /^Pass (--faults \d)/.exec(untested[0].remedy);
    expect([verdict, (await explore(`${flags} ${lower}`)).code]).toEqual(["unknown", 0]);
  });

  it("after its budget", async () => {
    const { code, screen } = await explore("--faults 9 --budget 1s");
    expect([code, screen]).toEqual([
      2,
      expect.stringMatching(/budget.* Searched .* with up to \d/),
    ]);
  });
});

it("searches the default cluster without an argument or a flag", async () => {
  const { code, out } = await folder.interrupted("explore");
  expect([code, out]).toEqual([2, expect.stringMatching(/Settings +orders: 3 replicas/)]);
});

it.each([
  ["--faults two", "--faults"],
  ["--faults 0 --also wipe-disk", "--also wipe-disk: has no effect with --faults 0"],
  ["--faults 0 --only reassign,kill", "--only kill: has no effect"],
  ["--faults 0 --at-most kill=1", "--at-most kill=1: has no effect"],
  ["--faults 21", "at most 20"],
  ["--also kill", "expected power-off, wipe-disk"],
  ["--kafka 3.9 --variant no-truncation", "planted bug"],
  ["--set replicationFactor=6", "at most 5"],
  ["swarm", "at random"],
])("rejects %s", async (line, message) => {
  const { code, screen } = await explore(line);
  expect([code, screen]).toEqual([64, expect.stringContaining(message)]);
});

/** The ordinary trials of `trial explore` find harm that its small partition cannot have. */
import { afterAll, describe, expect, it } from "vitest";
import { sized, soakOnly } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";
import { exploreIn, variantIn } from "../testing/explore.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const START = `kafka: "4.4"\ntimeouts: fast\nduration: 6s\n`;
const TOPIC = "topics: [{ name: a, replicas: [[3, 1, 2]], config: { min.insync.replicas: 2 } }]";

const RECREATION = `admin:
  - { at: 1s, delete-topic: a }
  - { at: 3s, create-topic: a, replicationFactor: 2, config: { min.insync.replicas: 2 } }
cluster: { config: { auto.create.topics.enable: false } }`;

function explore(text, flags) {
  folder.write("file.yaml", `${START}${text}\n`);
  return exploreIn(folder, `file.yaml ${flags}`);
}

const replayCode = async ({ sample }) => (await folder.trial("replay", sample.found.file)).code;

describe("a known bug that only a trial shows", { timeout: 120_000 }, () => {
  const flags = "gap-between-segments --also power-off --faults 1";
  it.each([
    [" --fail-on loss", 1, "VIOLATED"],
    ...soakOnly(
      ["", 1, "VIOLATED"],
      [" --fail-on duplicate", 1, "VIOLATED"],
      [" --fail-on loss --allow-known-bugs", 0, "HOLDS .* Not counted:"],
      [" --fail-on gap-between-segments", 1, "VIOLATED"],
    ),
  ])("is in the headline, and with%s the exit code is %i", async (failOn, code, start) => {
    const run = await exploreIn(folder, flags + failOn);
    expect(run.code).toBe(code);
    expect(run.screen).toMatch(
      new RegExp(`^${start} in a trial with 1 fault, .* lost \\(known bug gap-between-segments\\)`),
    );
    expect(await replayCode(run.answers[0])).toBe(1);
  });
});

describe("a property", { timeout: 120_000 }, () => {
  const load = `${TOPIC}\nproducers: [{ rate: 20 }]`;
  const claim = (body) => {
    folder.write("claim.mjs", `export default (now) => ${body};`);
    return "--property ./claim.mjs";
  };

  it("that is true only of three records is refuted, and its file replays", async () => {
    const { code, answers } = await explore(load, `${claim("now.read.length < 30")} --faults 1`);
    expect([code, answers[0].sample.found.faults]).toEqual([1, 0]);
    expect(await replayCode(answers[0])).toBe(1);
  });

  it("sees a recreated topic, and none of the records of the deleted one", async () => {
    const file = `${load}\n${RECREATION}`;
    const wide = await explore(file, `${claim("now.assigned.length === 3")} --faults 0`);
    expect([wide.code, wide.answers[0].sample.found.faults]).toEqual([1, 0]);
    const kept = `now.leader === null ||
      now.acknowledged.every(({ record, offset }) => now.replicas[now.leader - 1].log[offset] === record)`;
    expect((await explore(file, `${claim(kept)} --faults 0`)).code).toBe(0);
  });

  it("sees the names and the brokers of the search, and is untested if it throws", async () => {
    const shape = `now.assigned.join() === "1,2,3" && now.leader === 1 &&
      now.replicas.every(({ log }) => "abcd".startsWith(log.slice(0, 4).join(""))) &&
      (now.read.length < 30 || now.missing)`;
    // The search has no more than three records.
    const ordered = `now.read.length <= 3 || (${shape})`;
    const { code, answers } = await explore(load, `${claim(ordered)} --faults 0`);
    expect(code).toBe(2);
    expect(answers[0].doubts).toContainEqual(
      expect.stringMatching(/^in an ordinary trial, .*no field "missing"/),
    );
  });
});

describe("an outage", { timeout: 120_000 }, () => {
  const group = `${TOPIC}\nproducers: [{ rate: 2 }]\nconsumers: [{ group: g }]`;
  const flags = "--fail-on unavailable --faults 1";

  it("of transactions without a coordinator refutes availability", async () => {
    const cluster = "cluster: { controllers: 1, config: { transaction.state.log.min.isr: 3 } }";
    const load = "transfers: { count: 1, rate: 2 }";
    const { code, screen } = await explore(`${TOPIC}\n${load}\n${cluster}`, flags);
    expect(code).toBe(1);
    expect(screen).toMatch(/^VIOLATED .* t1 could not write .* for as long as b\d was down/);
  });

  it.each([
    "consumers: [{ group: g, config: { max.poll.interval.ms: 3600000 } }]",
    ...soakOnly("producers: [{ rate: 1, config: { metadata.max.age.ms: 86400000 } }]"),
  ])("is not hidden by another client's long timeout: %s", async (other) => {
    const cluster = "cluster: { controllers: 1, config: { transaction.state.log.min.isr: 3 } }";
    const load = "transfers: { count: 1, rate: 2 }";
    expect((await explore(`${TOPIC}\n${load}\n${other}\n${cluster}`, flags)).code).toBe(1);
  });

  it("of a group is found among many brokers", async () => {
    const config = "offsets.topic.replication.factor: 1, group.initial.rebalance.delay.ms: 3000";
    const cluster = `cluster: { brokers: 12, config: { ${config} } }`;
    const { code, screen } = await explore(
      `${group.replace("group: g", "group: billing")}\n${cluster}`,
      flags + sized(" --only kill", ""),
    );
    expect(code).toBe(1);
    expect(screen).toMatch(/^VIOLATED .* billing /);
  });

  it("of a recreated topic refutes availability", async () => {
    const file = `${TOPIC}\nproducers: [{ rate: 2 }]\n${RECREATION}\nfaults: [{ kill: leader(a-0), at: 5s }]`;
    const { code, screen } = await explore(file, flags);
    expect(code).toBe(1);
    expect(screen).toMatch(/^VIOLATED .* could not write a-0 for as long as b\d was down/);
  });

  it("that only outlasts the scenario's converge does not", async () => {
    const slow = group.replace("group: g", "group: g, config: { session.timeout.ms: 20000 }");
    const file = `${slow}\nconverge: 3s\nfaults: [{ kill: c1, at: 5s, for: 500ms }]`;
    const { code, answers } = await explore(file, flags);
    expect([code, answers[0].sample.harms]).toEqual([0, []]);
  });

  it.each([
    "{ kill: b3, at: 5900ms }",
    ...soakOnly("{ kill: brokers, at: 1s, for: 20s }", "{ partition: b3, peers: brokers, at: 1s }"),
  ])("that ends, or is outside the question, does not: %s", async (fault) => {
    const { code, answers } = await explore(`${group}\nfaults: [${fault}]`, flags);
    expect([code, answers[0].sample.harms]).toEqual([0, []]);
    expect(answers[0].sample.trials).toBeGreaterThan(2);
  });
});

describe("the cover of single faults", { timeout: 120_000 }, () => {
  const load = `${TOPIC}\nproducers: [{ count: 2, rate: 2, padding: 300 }]`;
  const flags = "--fail-on unavailable --faults 1";

  it("finds a follower that rejects the records once it leads", async () => {
    const cluster = "cluster: { controllers: 1, brokerConfig: { 1: { message.max.bytes: 200 } } }";
    const run = await explore(`${load}\n${cluster}`, `${flags} --only kill`);
    expect([run.code, await replayCode(run.answers[0])]).toEqual([1, 1]);
  });

  it("says that a zone takes the quorum with it", async () => {
    const zones = "zones: { names: [x, y, z], nodes: { ctl3: y } }\ncluster: { controllers: 3 }";
    const { code, screen } = await explore(`${load}\n${zones}`, `${flags} --only rack`);
    expect(code).toBe(1);
    expect(screen).toContain("zone y holds the majority of the KRaft quorum");
    expect(screen).not.toContain("controllers survives");
  });

  it("is inconclusive if the budget ends first", async () => {
    const { code, untested } = await explore(
      `${load}\ncluster: { brokers: 40 }`,
      "--fail-on loss --faults 1 --budget 1s",
    );
    expect([code, untested[0].remedy]).toEqual([2, expect.stringContaining("--budget")]);
  });
});

it("a variant gets trials although the faults are limited", async () => {
  const decision = `truncate: ({ event, logEndOffset, highWatermark }, kafka) =>
    event === "lead" && logEndOffset > 10 ? highWatermark - 5 : kafka()`;
  const variant = variantIn(folder, "drops", decision);
  const { code, answers } = await exploreIn(folder, `${variant} --only partition --faults 1`);
  expect([code, answers[0].sample.found.harm]).toEqual([1, "loss"]);
}, 120_000);

/** Runs generated actions, and compares what the page would show with what each action must lead to. */
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { seeds, subset } from "../../../util/testing/samples.ts";
import { actWords, SECOND } from "../state/acts.ts";
import { gaugesOf } from "../state/gauges.ts";
import { problemOf } from "../state/problem.ts";
import { CHOICES, type Settings, sceneOf, USUAL } from "../state/settings.ts";
import { LANGUAGES } from "../texts/languages.ts";
import { problemWords, statusWords } from "../texts/wording.ts";
import { Live } from "./live.ts";
import type { Action, Frame } from "./tape.ts";

function cluster(settings: Partial<Settings> = {}) {
  const live = new Live(sceneOf({ ...USUAL, ...settings }));
  const actions: Action[] = [];
  /** Returns the frames from the commands until some seconds later. */
  const after = (seconds: number, ...commands: string[]): Frame[] => {
    const from = live.reel(true).frames.length - 1;
    for (const command of commands) {
      actions.push([live.now, command]);
      live.play(actions, live.now);
    }
    live.play(actions, live.now + seconds * SECOND);
    return live.reel(true).frames.slice(from);
  };
  return {
    live,
    after,
    last: (seconds: number, ...all: string[]) => after(seconds, ...all).at(-1),
  };
}

it.each(seeds([1, 2], 12))("settles only once the running brokers agree, with seed %i", (seed) => {
  const random = seedrandom(String(seed));
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)];
  const { after } = cluster({ mode: CHOICES.mode[seed % 2], partitions: pick([1, 3]) });
  const pairs = [
    ["kill", "start"],
    ["pause", "resume"],
    ["stop", "start"],
  ];
  for (const broker of ["b3", pick(["b1", "b2"])]) {
    for (const verb of pick(pairs)) {
      const frames = after(30, `${verb} ${broker}`).filter(({ status }) => status.isSettled);
      expect(frames.at(-1)?.lives[broker] === "up").toBe(verb === "start" || verb === "resume");
      for (const frame of frames) {
        const { partitions, lives } = frame;
        for (const { replicas, epoch } of partitions)
          for (const replica of replicas.filter((one) => lives[`b${one.broker}`] === "up"))
            expect(replica.epoch, `${verb} ${broker}`).toBe(epoch);
        expect(gaugesOf(frame, "lag")[0].value, `${verb} ${broker}`).toBe(
          partitions.filter(({ isr }) => isr.length < 3).length,
        );
      }
    }
  }
});

it.each([
  [{ replicas: 2 }, "b3", 1],
  [{ brokers: 5, replicas: 1, min: 1 }, "b2 b3", 2],
])(
  "counts the fenced brokers of %j, whether or not they have a replica",
  (settings, dead, count) => {
    const gauges = gaugesOf(cluster(settings).last(15, `kill ${dead}`), "lag");
    expect(gauges.find(({ name }) => name === "FencedBrokerCount").value).toBe(count);
  },
);

it.each(["kill", "pause"])(
  "promises no election with ZooKeeper after a %s of all brokers",
  (verb) => {
    const { last } = cluster({ mode: "zookeeper" });
    const explanation = (...commands) => statusWords(LANGUAGES.en, last(1, ...commands))[1];
    expect(explanation(`${verb} b1 b2`)).toContain("gives up");
    expect(explanation(`${verb} b3`)).toContain("until one is back");
  },
);

it("shows a broker that exits because it started without ZooKeeper", () => {
  const { after, last } = cluster({ mode: "zookeeper" });
  last(1, "kill zk1 zk2", "kill b3");
  const lives = after(25, "start b3").map((frame) => frame.lives.b3);
  expect(lives.filter((life, i) => life !== lives[i - 1]).slice(-3)).toEqual(["up", "down", "up"]);
  expect(last(60, "start zk1 zk2").registered).toContain(3);
});

it.each(["abc", "0"])("keeps min.insync.replicas after the invalid value %s", (value) => {
  const { last } = cluster();
  last(15, "kill b2 b3");
  const { status } = last(3, `alter orders min.insync.replicas=${value}`);
  expect(status.statement).toMatchObject({ kind: "min-isr", count: 2 });
});

/** Each command, and the error that Kafka documents for it in the usual cluster. */
const COMMANDS = [
  ["topic orders replicas=1,2", "TOPIC_ALREADY_EXISTS"],
  ["topic pay replicas=2", ""],
  ["reassign orders 1,9", "INVALID_REPLICA_ASSIGNMENT"],
  ["reassign orders 2,1,3", ""],
  ["delete-topic none", "UNKNOWN_TOPIC_OR_PARTITION"],
  ["partitions orders 1", "INVALID_PARTITIONS"],
  ["partitions pay 2", ""],
  ["alter orders min.insync.replicas=0", "INVALID_CONFIG"],
  ["alter orders retention.ms=100000000", ""],
];
const WAYS = CHOICES.mode.flatMap((mode) => ["", " within=0s"].map((option) => ({ mode, option })));

it.each(subset(WAYS, ({ mode }) => mode === "kraft"))(
  "reports the outcome of each command with %j",
  ({ mode, option }) => {
    const { last } = cluster({ mode });
    for (const [command, reason] of COMMANDS) {
      const outcome = last(3, command + option).commands.at(-1);
      expect(outcome, command).toMatchObject({ state: reason ? "failed" : "done", reason });
    }
    const frame = last(
      1,
      "member m2 orders group=audit",
      "producer p2 acks=0",
      "reset-offsets billing earliest",
    );
    expect(frame.commands.at(-1).reason).toBe("NON_EMPTY_GROUP");
    expect(frame.settings).toMatchObject({
      partitions: "1",
      replicas: "3",
      min: "2",
      acks: "all",
      members: "1",
    });
  },
);

it("shows a change without a controller majority as pending, and never as done", () => {
  const frames = cluster().after(70, "kill ctl1 ctl2", "partitions orders 2 within=0s");
  const states = frames.flatMap(({ commands }) => commands[1]?.state ?? []);
  expect([...new Set(states)]).toEqual(["pending", "unanswered"]);
});

it.each([
  [["drop Produce.request", "send p1 orders d"], 125, { kind: "dropping" }],
  [["drop Fetch.request"], 1, { kind: "dropping", name: "Fetch.request" }],
  [["drop Produce.response times=1", "send p1 orders d"], 35, { kind: "in-sync" }],
  [["pause p1", "send p1 orders d"], 1, { kind: "producer-stopped", isPaused: true }],
  [["pause c1"], 1, { kind: "member-stopped", isPaused: true }],
])("explains %j", (commands, seconds, statement) => {
  expect(cluster().last(seconds, ...commands).status.statement).toMatchObject(statement);
});

it("reports a send of a producer that is down", () => {
  const { status, commands } = cluster().last(1, "kill p1", "send p1 orders d");
  expect(status.statement).toMatchObject({ kind: "producer-stopped", name: "p1" });
  expect(commands[1]).toMatchObject({ state: "ignored", reason: "p1" });
});

it("explains a group that has lost its coordinator", () => {
  const { last } = cluster({ brokers: 5, replicas: 5 });
  last(20, "kill b1 b2 b3");
  expect(last(20, "send p1 orders d").status.statement.kind).toBe("no-coordinator");
});

it("is unsettled until the group has a new partition", () => {
  const frames = cluster().after(305, "partitions orders 2 within=0s");
  expect(frames.map(({ status }) => status.statement.kind)).toContain("unassigned");
  const settled = frames.find(
    ({ status, partitions }) => status.isSettled && partitions.length > 1,
  );
  expect(settled.groups[0].members[0].partitions).toHaveLength(2);
});

it("shows what a consumer without a group has polled", () => {
  const { live, last } = cluster();
  last(0, "consumer r1 orders", "poll r1");
  const read = live
    .reel(true)
    .news.filter((one) => one.kind === "processed" && one.member === "r1");
  expect(read).toMatchObject([{ word: "a" }, { word: "b" }, { word: "c" }]);
});

it.each(Object.values(LANGUAGES))("words actions and their errors in $language", (texts) => {
  const commands = ["Produce.request", "Fetch.request"]
    .flatMap((type) => ["", " times=1", " times=2", " to=b2"].map((rest) => `drop ${type}${rest}`))
    .concat("cut b1", "cut b1 from b2", "cut b1 direction=in", "heal", "heal b1");
  expect(new Set(commands.map((one) => actWords(texts, one))).size).toBe(commands.length);
  expect.assertions(2);
  try {
    cluster().last(0, "alter p1 acks=2");
  } catch ({ message }) {
    const problem = problemOf({ action: 0, message, unknown: null }, "alter p1 acks=2");
    expect(problemWords(texts, problem)).toContain("all, 0, 1");
  }
});

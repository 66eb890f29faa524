/** Tests `trial explain` for names, records, groups and moments, with JSON output and bad input. */
import { afterAll, describe, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const RUN = ["jepsen-2013", "--seed", "1"];

describe("explain", () => {
  test("--record shows a lost record and the one that replaced it", async () => {
    const { code, out, err } = await folder.trial("explain", ...RUN, "--record", "orders-0@300");
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(
      /^orders-0@300: 2 records had this offset: the first lost, the second on b1, b2,\s+b3$/m,
    );
    expect(out).toMatch(/^FIRST RECORD {2}p1:k\d:\d+$/m);
    expect(out).toMatch(
      /b\d +truncates it, in leader epoch 1: log truncated from \d+ to\s+\d+\s+\(divergence\)/,
    );
    expect(out).toMatch(/fate +LOST: committed and acknowledged/);
    expect(out).toMatch(/^SECOND RECORD/m);
  });

  test("--group shows the generations with their causes and assignments", async () => {
    const run = ["coordinator-failover", "--seed", "1", "--set", "duration=14s"];
    const { code, out, err } = await folder.trial("explain", ...run, "--group", "billing");
    expect({ code, err }).toEqual({
      code: 0,
      err: expect.stringMatching(/^untested: .* at: 25s.* never fired.*\n$/),
    });
    expect(out).toMatch(/^GROUP billing {3}\d generations?$/m);
    expect(out).toMatch(/^ {2}coordinator {2}b\d from [\d.]+s, b\d from [\d.]+s$/m);
    expect(out).toMatch(/^ {2}because {6}c\d joined, at /m);
    expect(out).toMatch(/^ {2}c1 +.*reads orders-0,1; processed orders-0@\d+ to \d+/m);
    const life = await folder.trial("explain", ...run, "--group", "billing", "--json");
    const { group } = JSON.parse(life.out) as {
      readonly group: { readonly generations: readonly { readonly members: readonly unknown[] }[] };
    };
    expect(group.generations.at(-1)?.members).toHaveLength(2);
  });

  test("--record shows which member processed the record, and when its offset was committed", async () => {
    const run = ["coordinator-failover", "--seed", "1", "--set", "duration=9s"];
    const { out } = await folder.trial("explain", ...run, "--record", "orders-0@5");
    expect(out).toMatch(/s {2}c\d +processes it: group billing, generation 1$/m);
    expect(out).toMatch(/s {2}c\d +commits an offset past it: group billing now resumes at \d+/m);
  });

  test("--at shows the isolated leader, the active fault and the pending requests", async () => {
    const { code, out } = await folder.trial("explain", ...RUN, "--at", "12.3s");
    expect(code).toBe(0);
    expect(out).toMatch(/^AT 12\.300000s {3}chaos$/m);
    expect(out).toMatch(/faults +partition b\d for 12s/);
    expect(out).toMatch(/orders-0 +led by (b\d); ISR \1$/m);
    expect(out).toMatch(/in flight .*Fetch\.request, no response for [\d.]+ ms/);
    expect(out).toMatch(/clients +had no outage$/m);
    const down = await folder.trial("explain", ...RUN, "--at", "18.3s");
    expect(down.out).toMatch(/clients +p1 could not write orders-0 for 1\.\ds\s+17/);
    expect(down.out.replace(/\s+/g, " ")).toMatch(/the leader b\d is down/);
  });

  test.each(["3.9", "4.4"])(
    "--at names no controller on %s that has just restarted",
    async (kafka) => {
      folder.write(
        "restart.yaml",
        `kafka: "${kafka}"
duration: 5s
topics: [{ name: orders }]
faults: [{ kill: controller, at: 1s, for: 100ms }]`,
      );
      const run = ["restart.yaml", "--seed", "1"];
      const { phases } = JSON.parse((await folder.trial("run", ...run, "--json")).out);
      const { out } = await folder.trial(
        "explain",
        ...run,
        "--at",
        `${phases[0].to + 1_101_000}us`,
      );
      expect(out).toMatch(/controller +nobody$/m);
    },
  );

  test("--json has both in one object, and a failure file gives the same result", async () => {
    await folder.trial("run", ...RUN, "--out", "lost.json");
    const asked = ["--record", "orders-0@300", "--at", "12.3s", "--json"];
    const { out } = await folder.trial("explain", ...RUN, ...asked);
    const again = await folder.trial("explain", "lost.json", ...asked);
    expect(JSON.parse(again.out)).toEqual(JSON.parse(out));
    const object = JSON.parse(out) as {
      readonly biography: { readonly lives: readonly { readonly fate: string }[] };
      readonly moment: { readonly phase: string };
    };
    expect(object.biography.lives.map(({ fate }) => fate)).toEqual(["lost", "kept"]);
    expect(object.moment.phase).toBe("chaos");
  });

  test("a code is matched in any case, and explained as both a waiver and a claim", async () => {
    const { code, out } = await folder.trial("explain", "c-46");
    expect(code).toBe(0);
    expect(out).toMatch(
      /^log-replaced {2}waiver: .*\n {2}records that a consumer had read were truncated/m,
    );
    expect(out).toMatch(
      /^C-46 {2}a common claim .*\n {2}A consumer notices when the log is truncated/m,
    );
  });

  test("a setting is shown with its purpose, its owner and its default in each release", async () => {
    const { out } = await folder.trial("explain", "linger.ms");
    expect(out).toMatch(/^linger.ms {2}Kafka setting\n {2}how long a producer waits/);
    expect(out).toMatch(/belongs to {5}producers\n {2}default {8}5; up to 3.9: 0\n/);
    const both = await folder.trial("explain", "session.timeout.ms");
    expect(both.out).toMatch(/default {8}45000; up to 2.8: 10000\n/);
  });

  test.each([
    ["REP-41", "Kafka protocol rule"],
    ["record sent again", "goal"],
    ["lost-write", "invariant"],
    ["kill", "fault"],
    ["no-truncation", "variant"],
    ["NOT_ENOUGH_REPLICAS", "Kafka error code"],
    ["ISR", "word"],
    ["failed sends", "word"],
    ["known-bug", "status"],
    ["jepsen-2013", "scenario"],
  ])("%s is a name: %s", async (name, kind) => {
    const { code, out } = await folder.trial("explain", ...name.split(" "));
    expect(code).toBe(0);
    expect(out).toContain(`${name}  ${kind}\n`);
  });

  test.each([
    [["no-trunkation"], 'error: unknown name "no-trunkation". Did you mean "no-truncation"?\n'],
    [["blubber"], 'error: unknown name "blubber". See: trial list.\n'],
    [[...RUN], "error: expected --record orders-0@17, --at 12.3s or --group NAME, or --why\n"],
    [
      ["coordinator-failover", "--seed", "1", "--group", "biling"],
      'error: --group biling: no group "biling". Did you mean "billing"?\n',
    ],
    [
      [...RUN, "--group", "billing"],
      'error: --group billing: no group "billing". In this scenario, no consumer has a group.\n',
    ],
    [
      [...RUN, "--at", "noon"],
      "error: --at noon: expected a virtual time such as 12.3s or 500ms\n",
    ],
    [
      [...RUN, "--record", "orders"],
      "error: --record orders: expected topic-partition@offset, as in orders-0@17\n",
    ],
    [
      [...RUN, "--record", "ordrs-0@3"],
      'error: --record ordrs-0@3: no topic "ordrs". Did you mean "orders"?\n',
    ],
    [
      ["healthy", "--at", "3s"],
      "error: --seed: a scenario needs the seed of the run, as in --seed 42\n",
    ],
  ])("exits with 64 for %j", async (argv, message) => {
    const { code, err } = await folder.trial("explain", ...argv);
    expect({ code, err }).toEqual({ code: 64, err: message });
  });

  test("exits with 64 for an offset that was never written, and names the last offset", async () => {
    const { code, err } = await folder.trial("explain", ...RUN, "--record", "orders-0@999999");
    expect(code).toBe(64);
    expect(err).toMatch(/no replica of orders-0 ever had this offset; its last offset is [\d,]+ /);
  });
});

test("--at begins with the user's topics, and sums up the empty internal partitions", async () => {
  const scenario = {
    timeouts: "fast",
    duration: "4s",
    cluster: { zookeeper: 1, config: { "transaction.state.log.num.partitions": 6 } },
    topics: [{ name: "accounts" }],
    transfers: { count: 1, rate: 2 },
    faults: [{ stop: "b2", at: "2s" }],
  };
  folder.write("bank.yaml", JSON.stringify(scenario));
  const { out, err } = await folder.trial(
    "explain",
    "bank.yaml",
    "--seed",
    "1",
    "--at",
    "5s",
    "--json",
  );
  expect(err).toMatch(/^AT .*\n {2}accounts-0 /m);
  expect(err.match(/^ {2}__transaction_state-\d/gm)).toHaveLength(1);
  expect(err).toContain("__transaction_state: 5 empty partitions, 5 under-replicated");
  expect(
    JSON.parse(out).moment.partitions.filter(({ topic }) => topic === "__transaction_state"),
  ).toHaveLength(6);
});

/** Tests `run`, `replay`, `list` and `schema` with short real trials. */
import { existsSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { LISTED } from "../request/names.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const SHORT = ["--set", "duration=5s"];

describe("run", () => {
  test("prints the status, the seed and the commands, and exits with 0 for a pass", async () => {
    const { code, out, err } = await folder.trial("run", "healthy", "--seed", "7", ...SHORT);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toMatch(
      /^PASSED {2}[\d,]+ acknowledged records, none lost, duplicated or reordered\n/,
    );
    const set = "--set duration=5s";
    expect(out.trimEnd().split("\n").slice(-2)).toEqual([
      expect.stringMatching(
        `^  Reproduce    npx --no -- trial run healthy --seed 7 ${set} --fingerprint [0-9a-f]{16}$`,
      ),
      `  Details      npx --no -- trial run healthy --seed 7 ${set} --verbose`,
    ]);
  });

  test("the Reproduce command says first of all when it runs a different trial", async () => {
    const { out } = await folder.trial("run", "healthy", "--seed", "7", ...SHORT);
    const command = /Reproduce +npx --no -- trial (.*)/.exec(out)[1].split(" ");
    expect((await folder.trial(...command)).out).toBe(out);
    const changed = await folder.trial(...command, "--set", "duration=4s");
    expect(changed.out).toMatch(new RegExp(`^DIFFERENT TRIAL [^]*${command.at(-1)}[^]*\nPASSED`));
    expect((await folder.trial("run", "healthy", "--fingerprint", "12")).code).toBe(64);
  });

  test("a generated trial with many faults has a short story, and --verbose shows everything", async () => {
    const run = ["run", "swarm", "--seed", "44", "--set", "duration=10s"];
    const { out } = await folder.trial(...run);
    const lines = out.split("\n");
    const [story] = /^ {2}Story.*?events not shown/ms.exec(out);
    expect(story.match(/^.{15} *[\d.]+s {2}\S/gm).length).toBeLessThanOrEqual(7);
    expect(
      Math.max(...lines.map((line) => (line.includes("npx --no -- trial") ? 0 : line.length))),
    ).toBeLessThanOrEqual(80);
    const { out: long } = await folder.trial(...run, "--verbose");
    expect(long).toMatch(/ producers\[0\]\.rate=\d+\s/);
    expect(long).toMatch(/^ {2}Goals {8}\w+/m);
    expect(long).toMatch(/^ {2}Tool +kafka-trial \d/m);
    expect(long).toContain(`  Verify       npx --no -- trial ${run.join(" ")} --verify\n`);
    expect(long).toContain(`  Log          npx --no -- trial ${run.join(" ")} --log short\n`);
    expect(long).not.toContain("  Details ");
    expect(long.split("\n").length).toBeGreaterThan(80);
  });

  test("--verbose shows a generated list of faults once, within 80 columns", async () => {
    const faults = "[{ pause: b1, at: 1s, for: 123ms }, { pause: b2, at: 1s, for: 1s }]";
    folder.write(
      "picked.yaml",
      `name: picked
description: The seed picks the faults.
duration: 3s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
faults: { pick: [${faults}] }`,
    );
    const { out } = await folder.trial("run", "picked.yaml", "--seed", "1", "--verbose");
    expect(out.match(/for"?: ?"?123/g)).toHaveLength(1);
    const lines = out.split("\n").filter((line) => !line.includes("npx --no -- trial"));
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
  });

  test("--json prints one object to stdout and the text to stderr, with a stable fingerprint", async () => {
    const run = async () => {
      const { out, err } = await folder.trial(
        "run",
        "healthy",
        "--seed",
        "a word",
        ...SHORT,
        "--json",
      );
      expect(err).toMatch(/^ {2}Reproduce +npx --no -- trial run healthy --seed "a word" /m);
      return JSON.parse(out) as { readonly [key: string]: unknown };
    };
    const first = await run();
    expect(Object.keys(first)).toEqual(
      expect.arrayContaining(
        "scenario seed verdict violations outside fingerprint events virtualMs wallMs goals plan".split(
          " ",
        ),
      ),
    );
    expect(first).toMatchObject({ scenario: "healthy", seed: "a word", verdict: "held" });
    expect(first["fingerprint"]).toMatch(/^[0-9a-f]{16}$/);
    expect((await run())["fingerprint"]).toBe(first["fingerprint"]);
  });

  test("without --seed, a random seed is chosen and printed", async () => {
    const { out } = await folder.trial("run", "healthy", ...SHORT);
    expect(out).toMatch(/^ {2}Reproduce +npx --no -- trial run healthy --seed \d+ /m);
  });

  test("--verify runs twice and reports identical events", async () => {
    const { code, out } = await folder.trial("run", "leader-crash", "--seed", "3", "--verify");
    expect(code).toBe(0);
    expect(out).toMatch(/^ {2}Verified +two runs of [\d,]+ events were identical$/m);
  });

  test("--log short: aligned lines with a column per server", async () => {
    const { out } = await folder.trial("run", "healthy", "--seed", "7", ...SHORT, "--log", "short");
    expect(out).toMatch(/^ {4}seconds node {4}zk1 zk2 zk3 \| b1 {10}b2 {10}b3 {10}\|$/m);
    expect(out).toMatch(/^ {3}\d\.\d{6} b\d {4}\* .*\| controller of epoch 1$/m);
    expect(out).toMatch(/---- boot ends ----/);
    const lines = out.split("\n").filter((line) => /^ +\d+\.\d{6} (zk|b)\d /.test(line));
    expect(new Set(lines.map((line) => line.indexOf("|"))).size).toBe(1);
  });

  test("--log full: every observation", async () => {
    const { out } = await folder.trial("run", "healthy", "--seed", "7", ...SHORT, "--log", "full");
    expect(out).toMatch(/^ +\d+\.\d{6} zk\d {3}ZkApplied +zxid=0x/m);
    expect(out).toMatch(/LogAppended +orders-\d batch=\[0\.\.\d+ e0/);
  });
});

describe("a trial with findings", () => {
  test("a violation exits with 1, shows the guarantee, and writes a failure file that replays exactly", async () => {
    const { code, out } = await folder.trial(
      ..."run jepsen-2013 --seed 7 --variant acknowledge-before-commit".split(" "),
    );
    expect(code).toBe(1);
    expect(out).toMatch(/^VIOLATED {2}\S+ failed at \d+\.\d{3}s/);
    expect(out).toMatch(/^ {2}Guarantee /m);
    expect(out).toMatch(/^ {2}Observed /m);
    const file = "store/jepsen-2013/7+acknowledge-before-commit/failure.json";
    expect(out).toContain(`  Replay       npx --no -- trial replay ${file}`);
    expect(existsSync(join(folder.path, file))).toBe(true);
    expect(readlinkSync(join(folder.path, "store/latest"))).toBe(
      "jepsen-2013/7+acknowledge-before-commit",
    );
    const again = await folder.trial("replay", "store/latest/failure.json");
    expect(again.out).toContain(`  Replay       npx --no -- trial replay ${file}\n`);
    const replay = await folder.trial("replay", "store/latest/failure.json", "--json");
    expect(replay.code).toBe(1);
    expect(JSON.parse(replay.out).replay).toMatchObject({
      sameFingerprint: true,
      sameVerdict: true,
    });
  });

  test("waived losses are reported with their clause and evidence", async () => {
    const { out } = await folder.trial("run", "jepsen-2013", "--seed", "7", "--json");
    const { outside } = JSON.parse(out) as { outside: { clause: string; because: string }[] };
    const loss = outside.find(({ clause }) => clause === "C-8");
    expect(loss?.because).toMatch(/unclean election was enabled/);
  });
});

describe("list and schema", () => {
  test("list scenarios includes the basic shipped scenarios", async () => {
    const { out } = await folder.trial("list", "scenarios", "--json");
    const names = (JSON.parse(out) as { name: string }[]).map(({ name }) => name);
    expect(names).toEqual(
      expect.arrayContaining([
        "acks-1-loss",
        "controller-failover",
        "healthy",
        "jepsen-2013",
        "jepsen-2013-safe",
        "leader-crash",
        "swarm",
        "zk-leader-loss",
      ]),
    );
  });

  test.each(["scenarios", "workloads", "faults", "invariants", "goals", "variants"])(
    "list %s",
    async (section) => {
      const { code, out } = await folder.trial("list", section);
      expect(code).toBe(0);
      const [title, ...lines] = out.trimEnd().split("\n");
      expect(title?.split(":")[0]).toBe(section);
      expect(lines.length).toBeGreaterThan(1);
    },
  );

  test("list without a section shows the scenarios and names every section", async () => {
    const { out } = await folder.trial("list");
    expect(out).toMatch(/^scenarios: brokers and clients\n {2}acks-0 +Records sent/);
    for (const section of Object.keys(LISTED)) expect(out).toContain(section);
    expect(out.split("\n").length).toBeLessThan(180);
  });

  test("schema is JSON Schema", async () => {
    const { out } = await folder.trial("schema");
    const schema = JSON.parse(out);
    expect(schema).toMatchObject({ type: "object" });
    // Values in faults can be random too.
    const [{ properties }] = schema.properties.faults.items.anyOf;
    const forms = properties.at.anyOf.flatMap(
      (form: { required?: string[] }) => form.required ?? [],
    );
    expect(forms).toEqual(["pick", "between"]);
    // The schema includes the ranges of settings, for editors.
    const { config } = schema.properties.topics.items.properties;
    const [segmentBytes] = config.properties["segment.bytes"].anyOf;
    expect(segmentBytes).toEqual({ type: "integer", minimum: 14, maximum: 2_147_483_647 });
    const [retention] = config.properties["retention.ms"].anyOf;
    expect(retention).toEqual({ type: "integer", minimum: -1 });
  });

  test("help: the commands of the three jobs first, exit codes last", async () => {
    const { code, out } = await folder.trial("--help");
    expect(code).toBe(0);
    expect(
      out
        .match(/(?<=^ {2})[a-z]+/gm)
        .slice(0, 7)
        .join(" "),
    ).toBe("run campaign replay shrink explain view explore");
    expect(out.trimEnd().endsWith("130  interrupted")).toBe(true);
  });
});

test.each([
  ["--seed 7..9", 64, "7..9"],
  ["--seed 7..", 64, "7.. --budget 1m"],
  ["--seed v1..v2", 0, undefined],
  ["--seeds=7..9", 64, "7..9"],
  ["--seeds", 64, "1..100"],
])("run %s exits with %i, and suggests a campaign of %s", async (flags, exitCode, seeds) => {
  const { code, err } = await folder.trial(
    "run",
    "healthy",
    "--set",
    "duration=200ms",
    ...flags.split(" "),
  );
  expect([code, /trial campaign healthy --seeds (.*)/.exec(err)?.[1]]).toEqual([exitCode, seeds]);
});

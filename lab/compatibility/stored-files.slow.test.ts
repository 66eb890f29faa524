/**
 * The journals, failure files, histories and snapshots of every release still open. Each folder that is named
 * after a commit holds files that this release wrote, and `files` holds those of 3677d361. Never edit them.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import * as library from "../../entries/index.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { missing } from "../../extensions/runtime/jvm/testing/missing.ts";
import { isMissing } from "../../extensions/services/databases/testing/scenarios.ts";

const fixture = (name: string) => join(import.meta.dirname, name);
const read = (name: string) => readFileSync(fixture(name), "utf8");

/** These chose the behavior of an earlier release, and record nothing about the trial. */
const OF_SWITCHES = ["fuzzySnapshots", "clientStalls", "restartsAsKafka", "timingAsKafka", "masks"];

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
});
afterEach(() => folder.remove());

async function json(...words: string[]) {
  const { code, out, err } = await folder.trial(...words, "--json");
  expect(out, err).not.toBe("");
  return { code, ...JSON.parse(out) };
}

describe("journals", () => {
  test.each([
    // Its campaign did not finish.
    [["files/journal.ndjson"], 5, 2],
    [["e450b7f3/journal.ndjson"], 8],
    [["92f3d104/shard-1.ndjson", "92f3d104/shard-2.ndjson"], 4],
    [["92f3d104/swarm.ndjson"], 3],
    [["f60f75c6/journal.ndjson"], 4],
    [["c79291e0/journal.ndjson"], 3],
    [["8caa64f1/journal.ndjson"], 3],
    [["9590d62a/journal.ndjson"], 3],
    [["5d95ce3b/journal.ndjson"], 3],
    [["c6742e60/journal.ndjson"], 3],
    [["0e58c9090/journal.ndjson"], 3],
  ])("%j merge into a summary of %i trials", async (names, trials, code = 0) => {
    const paths = names.map(fixture);
    expect(await json("merge", ...paths)).toMatchObject({ code, trials, held: trials });
    expect(await folder.trial("merge", ...paths, "--verbose")).toMatchObject({ code, err: "" });
  });

  test.each([
    ["e450b7f3/journal.ndjson", 8],
    ["92f3d104/shard-1.ndjson", 2],
    ["f60f75c6/journal.ndjson", 4],
    ["c79291e0/journal.ndjson", 3],
    ["8caa64f1/journal.ndjson", 3],
    ["9590d62a/journal.ndjson", 3],
    ["5d95ce3b/journal.ndjson", 3],
    ["c6742e60/journal.ndjson", 3],
    ["0e58c9090/journal.ndjson", 3],
  ])("%s resumes although the scenarios were reworded", async (name, trials) => {
    folder.write("cut.ndjson", `${read(name).split("\n").slice(0, 2).join("\n")}\n`);
    const summary = await json("campaign", "--resume", "cut.ndjson", "--workers", "0");
    expect(summary).toMatchObject({ code: 0, trials, held: trials });
  });

  test("a journal of the first release resumes from the store", async () => {
    mkdirSync(join(folder.path, "store/campaigns"), { recursive: true });
    folder.write("store/campaigns/1.ndjson", read("files/journal.ndjson"));
    const summary = await json("campaign", "--resume", "--workers", "0");
    expect(summary).toMatchObject({ code: 0, trials: 6, held: 6 });
  });

  test("only a change that affects trials prevents --resume, and none prevents merge", async () => {
    const scenario = (description: string, rate: number) =>
      `# ${description}\nname: own\ndescription: ${description}\nduration: 1s\n` +
      `topics: [{ name: t }]\nproducers: [{ rate: ${rate} }]\nexpect: { verdict: violated }\n`;
    folder.write("own.yaml", scenario("first", 5));
    await folder.trial("campaign", "own.yaml", "--seeds", "1", "--workers", "0");
    const journals = join(folder.path, "store/campaigns");
    const journal = join(journals, readdirSync(journals)[0] as string);
    const resume = () => folder.trial("campaign", "--resume", journal, "--workers", "0");

    folder.write("own.yaml", scenario("second", 5));
    expect((await resume()).code).toBe(1);
    folder.write("own.yaml", scenario("second", 6));
    expect(await resume()).toMatchObject({ code: 64, err: expect.stringContaining("has changed") });
    renameSync(join(folder.path, "own.yaml"), join(folder.path, "gone.yaml"));
    // The journal remembers that a violation was expected.
    expect(await json("merge", journal)).toMatchObject({ code: 1, trials: 1, held: 1 });
  });
});

describe("failure files and histories", () => {
  test.each([
    ["files/lost.json", 0],
    ["files/violated.json", 1],
    ["92f3d104/known-bug.json", 0],
    ["92f3d104/application.json", 1],
    ["f60f75c6/property.json", 0],
    ["8caa64f1/grid-cell.json", 0],
    ["8caa64f1/fail-on.json", 1],
    ["9590d62a/fail-on.json", 1],
    ["5d95ce3b/steps.json", 1],
    ["c6742e60/claim.json", 1],
    ["c6742e60/shrunk.json", 1],
    // Its scenario file had two settings with invalid values.
    ["0e58c9090/failure.json", 1],
  ])("%s replays with the same verdict", async (name, code) => {
    const replayed = await json("replay", fixture(name));
    expect(replayed).toMatchObject({ code, replay: { sameVerdict: true } });
  });

  test.each([
    ...["property", "real-database", "real-warm"].map((name) => `f60f75c6/${name}.json`),
    ...["predicate", "client-library", "native-program"].map((name) => `c79291e0/${name}.json`),
    ...["rollout", "grid-cell", "fail-on"].map((name) => `8caa64f1/${name}.json`),
    ...["fail-on", "predicate/failure", "variant/failure"].map((name) => `9590d62a/${name}.json`),
    "5d95ce3b/steps.json",
    "c6742e60/claim.json",
    ...["failure", "predicate/failure"].map((name) => `0e58c9090/${name}.json`),
  ])("%s opens whole", (name) => {
    const text = read(name);
    const reread = library.formatFailureFile(library.parseFailureFile(text, name));
    const renamed = text
      .replaceAll('"says":', '"description":')
      .replaceAll('"saw":', '"observed":');
    const kept = JSON.parse(renamed, (key, value) =>
      OF_SWITCHES.includes(key) ? undefined : value,
    );
    expect(JSON.parse(reread)).toMatchObject({ ...kept, isOfEarlierModel: true });
  });

  test("a predicate without a copy is inconclusive, although its loss remains", async () => {
    const replayed = await json("replay", fixture("c79291e0/predicate.json"));
    expect(replayed).toMatchObject({ code: 2, status: "inconclusive", outcome: { lost: 4 } });
  });

  test("a predicate that failed on a false loss is inconclusive", async () => {
    const replayed = await json("replay", fixture("c79291e0/false-loss.json"));
    expect(replayed).toMatchObject({ status: "inconclusive", outcome: { lost: 0 } });
  });

  test("a variant's failure replays, and its digest still shows whether it was edited", async () => {
    cpSync(fixture("9590d62a/variant"), folder.path, { recursive: true });
    // On today's model, it needs one of its variations.
    const same = { sameVariant: true };
    expect(await json("replay", "failure.json", "--run-code")).toMatchObject({
      code: 1,
      replay: same,
    });
    const name = "commit-on-majority.ts";
    folder.write(name, read(`9590d62a/variant/${name}`).replace("/ 2", "/ 1"));
    expect(await json("replay", "failure.json", "--run-code")).toMatchObject({
      replay: { sameVariant: false },
    });
  });

  test("shrinking runs the copy of a predicate", async () => {
    cpSync(fixture("9590d62a/predicate"), folder.path, { recursive: true });
    const { out } = await folder.trial("shrink", "failure.json", "--run-code", "--json");
    const { finding, opsBefore, opsAfter } = JSON.parse(out);
    expect(finding.observed).toMatch(/The predicate returned false/);
    // The predicate allows one lost record, so both sends have to stay.
    expect([opsBefore, opsAfter]).toEqual([2, 2]);
  });

  test("a replay runs the copy of a predicate from 1.3.0", async () => {
    cpSync(fixture("0e58c9090/predicate"), folder.path, { recursive: true });
    expect(await json("replay", "failure.json", "--run-code")).toMatchObject({ code: 1 });
    // The predicate asks for fewer than two acknowledged records, which no trial with this load has.
    const { code, out } = await folder.trial(
      "replay",
      "failure.json",
      "--run-code",
      "--set",
      "linger.ms=1",
    );
    expect([code, out]).toEqual([1, expect.stringContaining("predicate")]);
  });

  test("a failure file of the first release can be shrunk and explained", async () => {
    const shrunk = await json("shrink", fixture("files/violated.json"), "--budget", "1s");
    expect(shrunk).toMatchObject({ code: 0 });
    const explained = await folder.trial("explain", fixture("files/lost.json"), "--at", "18s");
    expect(explained).toMatchObject({ code: 0 });
  });

  test("a failure file keeps the values that its scenario drew", () => {
    const text = read("files/drawn.json");
    expect(library.parseFailureFile(text, "drawn.json").drawn).toEqual(JSON.parse(text).drawn);
  });

  test("a command sequence replays, although its timing differs", async () => {
    const replayed = await json("replay", fixture("c79291e0/commands.json"));
    expect(replayed).toMatchObject({
      code: 2,
      calls: { length: 5 },
      replay: { sameFingerprint: false },
    });
  });

  test.skipIf(missing !== "").each(["client-library", "native-program"])(
    "a failure with a %s replays",
    async (name) => {
      const replayed = await json("replay", fixture(`c79291e0/${name}.json`), "--run-code");
      expect(replayed).toMatchObject({ code: 1, replay: { sameVerdict: true } });
    },
  );

  test.skipIf(isMissing("postgres"))("a failure with a real database replays", async () => {
    const replayed = await json("replay", fixture("f60f75c6/real-database.json"), "--run-code");
    expect(replayed).toMatchObject({ code: 1, replay: { sameVerdict: true } });
  });

  test.skipIf(missing !== "")("a trial on a warm image of real Kafka replays", async () => {
    const replayed = await json("replay", fixture("f60f75c6/real-warm.json"));
    expect(replayed).toMatchObject({ code: 0, jvmStart: "warm", replay: { sameVerdict: true } });
  });

  test.skipIf(missing !== "")("a rollout replays with all of its steps", async () => {
    const replayed = await json("replay", fixture("8caa64f1/rollout.json"));
    expect(replayed).toMatchObject({ code: 0, replay: { sameVerdict: true } });
    expect(replayed.steps).toMatchObject([{ name: "brokers" }, { name: "soak" }]);
  });

  test("a failure file finds its applications from another working directory", async () => {
    const project = join(folder.path, "project");
    mkdirSync(join(project, "store"), { recursive: true });
    cpSync(join(import.meta.dirname, "../../examples/orders"), join(project, "app"), {
      recursive: true,
    });
    const file = JSON.parse(read("92f3d104/application.json").replaceAll("examples/orders", "app"));
    const seen = { code: 1, replay: { sameVerdict: true } };
    symlinkSync(join(import.meta.dirname, "../../node_modules"), join(project, "node_modules"));

    folder.write("project/store/inside.json", JSON.stringify(file));
    expect(await json("replay", "project/store/inside.json", "--run-code")).toMatchObject(seen);
    folder.write("outside.json", JSON.stringify({ ...file, directory: project }));
    expect(await json("replay", "outside.json", "--run-code")).toMatchObject(seen);
    // A file of this build never runs the code of another checkout, however it names it.
    const scenario = { ...file.scenario, hostView: "fixed" };
    const recent = JSON.stringify({ ...file, scenario, directory: project });
    for (const text of [recent, recent.replaceAll('"app/', `"${project}/app/`)]) {
      folder.write("recent.json", text);
      expect(await folder.trial("replay", "recent.json", "--run-code")).toMatchObject({
        code: 64,
        err: expect.stringContaining("cannot find app/shop.js"),
      });
    }
    folder.write("lost.json", JSON.stringify(file));
    const lost = await folder.trial("replay", "lost.json", "--run-code");
    expect(lost).toMatchObject({
      code: 64,
      err: expect.stringContaining("cannot find app/shop.js"),
    });
  });

  test.each(["files", "92f3d104", "0e58c9090"])(
    "the history in %s passes its check",
    async (name) => {
      expect(await json("check", fixture(`${name}/history.ndjson`))).toMatchObject({ code: 0 });
    },
  );
});

test("an audit reads the release, nodes, replicas and settings in a cluster's snapshot", async () => {
  const { settings } = await json("audit", fixture("8caa64f1/snapshot.json"), "--dry-run");
  expect(Object.fromEntries(settings.map(({ key, value }) => [key, value]))).toMatchObject({
    kafka: "4.4",
    "cluster.brokers": "3",
    "cluster.controllers": "3",
    "cluster.config.transaction.version": "2",
    "topics[orders].replicas": "[[2,3,1],[3,1,2]]",
    "topics[orders].config.min.insync.replicas": "2",
  });
});

/** Which stored files are trusted. A variant and a predicate report whenever they are loaded. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { saveFailure } from "../../src/campaign/files/save-failure.ts";

const SCENARIO = `
name: small
timeouts: fast
duration: 2s
cluster: { zookeeper: 1, brokers: 3 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 5 }]
faults: [{ kill: leader(orders-0), at: 500ms, for: 1s }]
`;
const VARIANT = 'export default { name: "mine", flush: (_, kafka) => !kafka() };\n';
const FAILING = "--fail-on unavailable --variant ./mine.mjs";

let folder = null;
let leave = null;

beforeEach(() => {
  folder = new TestFolder();
  leave = folder.enter();
  becomeUser("first");
  folder.write("small.yaml", SCENARIO);
  folder.write("mine.mjs", VARIANT);
});

afterEach(() => {
  leave();
  folder.remove();
});

function becomeUser(name) {
  vi.stubEnv("XDG_STATE_HOME", join(folder.path, `.state-${name}`));
}

function git(repository, ...words) {
  const user = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
  execFileSync("git", ["-C", repository, ...user, ...words], { stdio: "ignore" });
}

function commit(repository, ...paths) {
  git(repository, "init");
  git(repository, "add", ...paths);
  git(repository, "commit", "--message=Keep");
}

const trial = (line) => folder.trial(...line.split(" "));

/** Every command that withholds code offers the flag. */
async function isTrusted(line) {
  const { err, code } = await trial(line);
  const isWithheld = err.includes(`trial ${line} --run-code`);
  if (isWithheld) expect(code).not.toBe(0);
  else expect(err).toMatch(/^note: .* runs the /m);
  return !isWithheld;
}

async function record(path) {
  await trial(`run small.yaml --seed 1 ${FAILING} --out ${path}`);
}

test("the user's own file stays trusted when it is copied, but not when it is edited or sent", async () => {
  await record("own.json");
  const text = fs.readFileSync("own.json", "utf8");
  folder.write("copy.json", text.replaceAll("\n", "\r\n"));
  folder.write("edited.json", text.replace('"seed": "1"', '"seed": "2"'));
  expect(await isTrusted("replay store/latest/failure.json")).toBe(true);
  expect(await isTrusted("replay copy.json")).toBe(true);
  expect(await isTrusted("replay edited.json")).toBe(false);
  becomeUser("second");
  expect(await isTrusted("replay own.json")).toBe(false);
});

test("a file is trusted while it is committed, unchanged, in the project", async () => {
  await record("regressions/loss.json");
  becomeUser("second");
  commit(".", "small.yaml");
  git(".", "add", "regressions");
  expect(await isTrusted("replay regressions")).toBe(false);
  commit(".", "regressions");
  expect(await isTrusted("replay regressions")).toBe(true);
  fs.appendFileSync("regressions/loss.json", " ");
  expect(await isTrusted("replay regressions")).toBe(false);
});

test.each([
  [
    "has another owner",
    () => vi.stubEnv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1"),
    /safe\.directory/,
  ],
  ["has a broken configuration", () => fs.appendFileSync(".git/config", "[oops"), /bad config/],
  ["cannot be read without Git", () => vi.stubEnv("PATH", folder.path), /could not be started/],
])("Git's reason is shown if the repository %s", async (_, obstruct, reason) => {
  await record("kept.json");
  becomeUser("second");
  vi.stubEnv("GIT_CONFIG_GLOBAL", "/dev/null");
  vi.stubEnv("GIT_CONFIG_NOSYSTEM", "1");
  git(".", "init");
  expect((await trial("replay kept.json --json")).out).toContain("neither written here nor");
  commit(".", "kept.json");
  obstruct();
  const { code, out } = await trial("replay kept.json --json");
  vi.unstubAllEnvs();
  expect([code, JSON.parse(out).why]).toEqual([2, expect.stringMatching(reason)]);
  expect(out).not.toContain("neither written here nor");
});

test("a folder's own repository does not count, even from inside it", async () => {
  await record("sent/failure.json");
  becomeUser("second");
  commit("sent", "failure.json");
  expect(await isTrusted("replay sent/failure.json")).toBe(false);
  commit(".", "small.yaml");
  expect(await isTrusted("replay sent/failure.json")).toBe(false);
  const sent = join(folder.path, "sent");
  const { isInProject } = await import("../../src/campaign/code/committed.ts");
  expect(isInProject(join(sent, "failure.json"), sent)).toBe(false);
  git(".", "worktree", "add", "tree");
  const tree = join(folder.path, "tree");
  expect(isInProject(join(tree, "small.yaml"), tree)).toBe(true);
});

test.each([
  ["first", true],
  ["second", false],
])("what the %s user derives from the first one's files is trusted: %s", async (user, expected) => {
  await record("sent.json");
  await trial(`campaign small.yaml --seeds 1..2 --shard 1/2 --workers 0 ${FAILING}`);
  const [journal] = fs.readdirSync("store/campaigns");
  fs.renameSync(`store/campaigns/${journal}`, "shard.ndjson");
  fs.rmSync("store", { recursive: true });
  becomeUser(user);
  await trial("shrink sent.json --budget 200ms --run-code");
  expect(await isTrusted("replay store/latest/failure.json")).toBe(expected);
  await trial("merge shard.ndjson");
  const [merged] = fs.readdirSync("store/campaigns");
  expect(await isTrusted(`campaign --resume store/campaigns/${merged} --workers 0`)).toBe(expected);
});

test("a committed journal stays trusted after it has been resumed", async () => {
  await trial(`campaign small.yaml --seeds 1..3 --bail 1 --workers 0 ${FAILING}`);
  fs.renameSync(`store/campaigns/${fs.readdirSync("store/campaigns")[0]}`, "kept.ndjson");
  fs.rmSync("store", { recursive: true });
  commit(".", "kept.ndjson");
  becomeUser("second");
  expect(await isTrusted("campaign --resume kept.ndjson --workers 0 --bail 1")).toBe(true);
  expect(await isTrusted("campaign --resume kept.ndjson --workers 0")).toBe(true);
});

test("a file that could not be recorded as the user's own is refused with that cause", async () => {
  vi.stubEnv("XDG_STATE_HOME", join(folder.path, "small.yaml"));
  await record("own.json");
  const { code, out, err } = await trial("replay own.json");
  expect([code, `${out}${err}`.replace(/\s+/g, " ")]).toEqual([
    2,
    expect.stringContaining("Set XDG_STATE_HOME"),
  ]);
});

test("the copy of a predicate needs trust of its own", async () => {
  await trial("run small.yaml --seed 1 --out plain.json");
  const file = {
    ...JSON.parse(fs.readFileSync("plain.json", "utf8")),
    fingerprint: "0123456789abcdef",
  };
  const text = JSON.stringify({ ...file, property: { message: "Failed." } });
  saveFailure(join(folder.path, "own.json"), { text, predicate: "export default () => false;\n" });
  expect(await isTrusted("replay own.json")).toBe(true);
  folder.write("own.property.mjs", "export default () => true;\n");
  expect(await isTrusted("replay own.json --variations 0")).toBe(false);
  commit(".", "own.property.mjs");
  expect(await isTrusted("replay own.json --variations 0")).toBe(true);
});

test("a campaign reruns a foreign failure that names only the campaign's own code", async () => {
  folder.write("check.js", 'module.exports = () => { throw new Error("planted"); };\n');
  folder.write("checked.yaml", `${SCENARIO}checks: [check.js]\n`);
  const line = "campaign checked.yaml --seeds 1..1 --workers 0 --json";
  await trial(line);
  becomeUser("second");
  const { err, out } = await trial(line);
  expect(err).not.toContain("--run-code");
  expect(JSON.parse(out)).toMatchObject({ reruns: [{ failedAgain: true }], notRerun: [] });
});

const OWN_CODE = [
  ["checked.yaml", "check.js", 'module.exports = () => { throw new Error("planted"); };\n'],
  [`small.yaml ${FAILING}`, "mine.mjs", VARIANT],
];

test.each(OWN_CODE)("a campaign of %s owns what it finds again", async (words, file, code) => {
  folder.write(file, code);
  folder.write("checked.yaml", `${SCENARIO}checks: [check.js]\n`);
  await trial(`run ${words} --seed 1`);
  becomeUser("second");
  const { err } = await trial(`campaign ${words} --seeds 1..1 --workers 0 --report all.html`);
  expect(err).not.toContain("--run-code");
  expect(await isTrusted("replay store/latest/failure.json")).toBe(true);
});

test("a campaign's page needs no trust for the campaign's own code", async () => {
  folder.write("check.js", 'module.exports = () => { throw new Error("planted"); };\n');
  folder.write("checked.yaml", `${SCENARIO}checks: [check.js]\n`);
  await trial("run checked.yaml --seed 1");
  becomeUser("second");
  const { err } = await trial("campaign checked.yaml --seeds 5..5 --workers 0 --report all.html");
  expect(err).not.toContain("--run-code");
  expect(fs.readdirSync("all-trials")).toContain("small-1.html");
});

test("a foreign file may name a variant that we ship", async () => {
  const shipped = join(import.meta.dirname, "../../examples/variants");
  const [name] = fs.readdirSync(shipped).filter((one) => /^[\w-]+\.ts$/.test(one));
  await trial(`run small.yaml --seed 1 --variant ${join(shipped, name)} --out sent.json`);
  becomeUser("second");
  expect(await isTrusted("replay sent.json")).toBe(true);
});

/** Tests the store's files, in a temporary folder. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { knownFailures } from "../planning/known-failures.ts";
import { parseSeedRange } from "../planning/seeds.ts";
import { rejectRunning, unfinishedJournal } from "./journal.ts";
import { folderName, Store } from "./store.ts";

const cwd = mkdtempSync(join(tmpdir(), "trial-store-"));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

describe("failure files", () => {
  const store = new Store(cwd);
  const text = (seed: string, variant: string | null, overrides: unknown[] = []) =>
    JSON.stringify({ seed, variant, overrides });

  test("are written to store/<scenario>/<seed>/failure.json, and linked from store/latest", () => {
    const path = store.writeFailure("swarm", "42", null, text("42", null));
    expect(path).toBe("store/swarm/42/failure.json");
    expect(readFileSync(join(cwd, path as string), "utf8")).toBe(text("42", null));
    expect(readFileSync(join(cwd, "store/latest/failure.json"), "utf8")).toBe(text("42", null));
  });

  test("the same seed with different settings gets its own folder", () => {
    const of = (rate: number) => JSON.stringify({ seed: "7", scenario: { producers: [{ rate }] } });
    const folders = [1, 2, 1].map((rate) => store.writeFailure("settings", "7", null, of(rate)));
    const [first, other] = ["7", "7.2"].map((name) => `store/settings/${name}/failure.json`);
    expect(folders).toEqual([first, other, first]);
  });

  test("an edited predicate or a foreign file keeps its folder", () => {
    const write = () => store.writeFailure("edited", "1", null, text("1", null), "the copy");
    expect([write(), write()]).toEqual(Array(2).fill("store/edited/1/failure.json"));
    writeFileSync(join(cwd, "store/edited/1/failure.property.mjs"), "edited");
    expect(write()).toBe("store/edited/1.2/failure.json");
    writeFileSync(join(cwd, "store/edited/1.2/failure.json"), "notes");
    expect(write()).toBe("store/edited/1.3/failure.json");
    expect(readFileSync(join(cwd, "store/edited/1/failure.property.mjs"), "utf8")).toBe("edited");
  });

  test("an unwritable store notes its problem instead of throwing", () => {
    writeFileSync(join(cwd, "file"), "");
    const blocked = new Store(join(cwd, "file"));
    expect(blocked.writeFailure("a", "1", null, "{}")).toBeNull();
    expect(
      blocked.beginJournal({ seeds: "1", variant: null, scenarios: [] }, new Date(0)),
    ).toBeNull();
    blocked.endJournal({});
    expect(blocked.problem).toMatch(/ENOTDIR/);
  });

  test("known seeds must match the variant and overrides, and damaged files are skipped", () => {
    store.writeFailure("swarm", "x/y", null, text("x/y", null));
    store.writeFailure("swarm", "43", "no-truncation", text("43", "no-truncation"));
    store.writeFailure("swarm", "44", null, text("44", null, [{ key: "a", value: "b" }]));
    const damaged = store.writeFailure("swarm", "45", null, "");
    writeFileSync(join(cwd, damaged as string), '{"seed": "4');
    const seeds = (name, variant, overrides = []) =>
      knownFailures(cwd, name, { variant, overrides }).map(({ seed }) => seed);
    expect(seeds("swarm", null).sort()).toEqual(["42", "x/y"]);
    expect(seeds("swarm", "no-truncation")).toEqual(["43"]);
    expect(seeds("healthy", null)).toEqual([]);
    expect(seeds("swarm", null, [{ key: "a", value: "b" }])).toEqual(["44"]);
  });
});

describe("journals", () => {
  const header = { seeds: "1..9", variant: null, scenarios: ["healthy"] };
  const begin = (time: string) => new Store(cwd).beginJournal(header, new Date(time)) as string;

  test("the newest journal sorts last, even if the clock was set back", () => {
    const first = begin("2026-01-01T10:00:00Z");
    const second = begin("2026-01-01T09:00:00Z");
    expect([first, second].sort()).toEqual([first, second]);
    expect(unfinishedJournal(join(cwd, "store/campaigns"))).toBe(join(cwd, second));
  });

  test("a journal that another process is still writing is left alone", async () => {
    const path = join(cwd, begin("2026-01-02T00:00:00Z"));
    const other = spawn(process.execPath, ["-e", "setTimeout(() => {}, 60_000)"]);
    await once(other, "spawn");
    const text = readFileSync(path, "utf8").replace(/"pid":\d+/, `"pid":${other.pid}`);
    const since = /^\S+ \(.*\) (?:\S+ ){19}(\d+)/.exec(
      process.platform === "linux" ? readFileSync(`/proc/${other.pid}/stat`, "utf8") : "",
    )?.[1];
    writeFileSync(
      path,
      text.replace(/"since":("\d+"|null)/, `"since":${JSON.stringify(since ?? null)}`),
    );
    expect(() => rejectRunning(path, "a.ndjson")).toThrow(`still running as process ${other.pid}`);
    expect(unfinishedJournal(join(cwd, "store/campaigns"))).not.toBe(path);
    other.kill("SIGKILL");
    await once(other, "exit");
    expect(() => rejectRunning(path, "a.ndjson")).not.toThrow();
    expect(unfinishedJournal(join(cwd, "store/campaigns"))).toBe(path);
  });
});

describe("folder names", () => {
  test.each([
    ["42", null, "42"],
    ["6c06fc6", "no-truncation", "6c06fc6+no-truncation"],
  ])("%s %s", (seed, variant, name) => expect(folderName(seed, variant)).toBe(name));

  test("no seed escapes the store or collides with another", () => {
    const seeds = ["..", ".", "a/b", "a b", "a_b", "../../x", "é", "è", "x".repeat(300)];
    const names = seeds.map((seed) => folderName(seed, null));
    expect(new Set(names).size).toBe(seeds.length);
    for (const name of names) expect(name).toMatch(/^(?!\.+$)[A-Za-z0-9._+-]{1,100}$/);
  });
});

describe("seed ranges", () => {
  test.each([
    ["1..1000", { from: 1, to: 1000 }],
    ["5", { from: 5, to: 5 }],
    ["7..", { from: 7, to: Number.POSITIVE_INFINITY }],
  ])("%s", (text, range) => expect(parseSeedRange(text)).toEqual(range));
});

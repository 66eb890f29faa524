import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ExitCode } from "../exit-code.ts";
import { TestFolder } from "../testing/captured.ts";

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
});
afterEach(() => folder.remove());

describe("trial check", () => {
  it("passes the history of a run, and fails it after tampering", async () => {
    const run = ["run", "healthy", "--seed", "1", "--history", "h.ndjson"];
    expect((await folder.trial(...run)).code).toBe(ExitCode.HELD);
    const good = await folder.trial("check", "h.ndjson", "--json");
    expect(good.code).toBe(ExitCode.HELD);
    expect(JSON.parse(good.out)).toMatchObject({ verdict: "held", anomalies: [] });

    // Remove a record from the polls, so that nobody saw it although later ones were read.
    const lines = readFileSync(join(folder.path, "h.ndjson"), "utf8").trim().split("\n");
    const damaged = lines.map((line) => {
      const op = JSON.parse(line);
      for (const microOp of op.value) {
        microOp.records = microOp.records?.filter(
          (record: { offset: number }) => record.offset !== 5,
        );
      }
      return JSON.stringify(op);
    });
    folder.write("bad.ndjson", `${damaged.join("\n")}\n`);
    const bad = await folder.trial("check", "bad.ndjson");
    expect(bad.code).toBe(ExitCode.VIOLATED);
    expect(bad.out).toMatch(/lost-write .*\n {2}must hold .*\n {2}observed .*\n/);
    expect(bad.out).toContain("VIOLATED");
    const judged = JSON.parse((await folder.trial("check", "bad.ndjson", "--json")).out);
    expect(judged.verdict).toBe("violated");
    const allowed = judged.anomalies.flatMap(({ name }: { name: string }) => ["--allow", name]);
    expect((await folder.trial("check", "bad.ndjson", ...allowed)).code).toBe(ExitCode.HELD);
  });

  it("writes Jepsen's EDN for *.edn, and reads it", async () => {
    await folder.trial("run", "healthy", "--seed", "1", "--history", "h.edn");
    const text = readFileSync(join(folder.path, "h.edn"), "utf8");
    expect(text).toMatch(/^\{:index 0, :time \d+, :process \d+, :type :invoke, :f :/);
    expect(text).toMatch(/:value \[\[:send "orders-\d" \[\d+ "[^"]+"\]\]\]/);
    expect((await folder.trial("check", "h.edn")).code).toBe(ExitCode.HELD);
  });

  it("checks transactions, and on request also reports anomalies that Kafka allows", async () => {
    const op = (index: number, process: number, type: string, value: readonly object[]) =>
      JSON.stringify({ index, process, type, f: "txn", time: index, value });
    const send = (key: string, value: string, offset?: number) => ({
      f: "send",
      key,
      value,
      offset,
    });
    const poll = { f: "poll", records: [{ key: "x", offset: 0, value: "a" }] };
    // The offset of c proves that it was polled between the first transaction's two sends.
    const lines = [
      op(0, 0, "invoke", [send("x", "a"), send("y", "b")]),
      op(1, 1, "ok", [poll]),
      op(2, 2, "invoke", [send("y", "c"), send("x", "d")]),
      op(3, 2, "ok", [send("y", "c", 0), send("x", "d", 1)]),
      op(4, 0, "ok", [send("x", "a", 0), send("y", "b", 1)]),
    ];
    folder.write("t.ndjson", lines.join("\n"));
    const anomalies = async (...flags: string[]) => {
      const judged = await folder.trial(
        "check",
        "t.ndjson",
        "--no-final-phase",
        "--json",
        ...flags,
      );
      const { verdict, anomalies: found } = JSON.parse(judged.out);
      return [verdict, ...found.map(({ name }: { name: string }) => name)];
    };
    expect(await anomalies()).toEqual(["violated", "G1b", "unseen"]);
    expect(await anomalies("--ww-deps")).toEqual([
      "violated",
      "G1b",
      "G1c-ww-realtime",
      "G0",
      "unseen",
    ]);
    expect(await anomalies("--no-transactions")).toEqual(["held", "unseen"]);
  });

  it("exits with 64 for an invalid file or argument", async () => {
    folder.write("broken.ndjson", '{"index":0,"process":1,"type":"ok","f":"sendd","time":1}\n');
    const broken = await folder.trial("check", "broken.ndjson");
    expect(broken).toMatchObject({ code: ExitCode.USAGE });
    expect(broken.err).toMatch(/broken\.ndjson: line 1, field f: expected .*send/);
    expect((await folder.trial("check", "none.ndjson")).err).toContain("no such history file");
    folder.write("empty.ndjson", "\n");
    expect((await folder.trial("check", "empty.ndjson")).code).toBe(ExitCode.USAGE);
    const word = await folder.trial("check", "empty.ndjson", "--allow", "lost-wrote");
    expect(word.err).toContain('Did you mean "lost-write"?');
  });
});

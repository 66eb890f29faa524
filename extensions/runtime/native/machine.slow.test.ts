/** Tests what only a simulated machine has: a seed, virtual time, faults, and limits that it must name. */
import { execFileSync } from "node:child_process";
import {
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { SECOND } from "../../../src/sim/index.ts";
import { temporaryFolder } from "../temporary-folder.ts";
import { compileKernel } from "./kernel-installation.ts";
import { Bench, canCompile, compile, runProgram } from "./testing/run-program.ts";

describe.skipIf(!canCompile)("a machine", () => {
  const temporary = temporaryFolder("machine");
  const folder = realpathSync(temporary.path);
  let program: string;
  let bench = new Bench(folder);
  beforeAll(() => {
    program = compile("machine.c", folder);
  });
  afterEach(() => {
    bench.world.close();
    bench = new Bench(folder);
  });
  afterAll(temporary.remove);

  const run = (task: string, seed = "1") => runProgram(folder, [program, task], seed, true);
  const wait = (seconds: number) => bench.world.runUntil(bench.world.now + seconds * SECOND);
  const processes = () =>
    readdirSync("/proc").filter((pid) => {
      try {
        return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
      } catch {
        return false;
      }
    });

  it("has a kernel that compiles without warnings", () => {
    compileKernel(join(import.meta.dirname, "kernel"), join(folder, "kernel"), ["-Werror"]);
  });

  it("takes its schedule and random bytes from the seed, and has fixed addresses", () => {
    const [first, again, other] = [run("varies"), run("varies"), run("varies", "2")];
    expect(first.outcome).toBe(0);
    expect(first.lines.slice(0, 2)).toEqual([expect.stringMatching(/^[abc]{15}$/), "3600"]);
    expect(again.lines).toEqual(first.lines);
    expect(other.lines.map((line, i) => line === first.lines[i])).toEqual([
      false,
      true,
      false,
      true,
    ]);
  });

  it("ends a loop that watches the clock", () => {
    expect(run("watches-clock").outcome).toBe(0);
  });

  it("fires short timers on time, however many there are", () => {
    expect(run("paces").lines).toEqual(["1.0 s"]);
  });

  it("has a full disk take writes to a file's blocks and to freed ones, but not to holes", () => {
    const { disk, lines } = bench.start([program, "frees"]);
    wait(1);
    disk.full = true;
    wait(2);
    const full = "fails: No space left on device";
    expect(lines.map((line) => line.replace(/.*\) (= )?/, ""))).toEqual([
      ...["4095", full],
      ...["1", full, full],
      ...["0", full],
      ...["0", "8192"],
      ...["0", "4096"],
      ...["0", "0", "16384"],
    ]);
  });

  it("keeps unsynced writes through a kill, and loses them with the power", () => {
    const { node, disk, lines } = bench.start([program, "writes"]);
    disk.unsynced = "lost";
    for (const end of ["kill", "powerOff"] as const) {
      wait(1);
      bench.world[end](node);
      bench.world.start(node);
    }
    wait(1);
    expect(lines).toEqual(["found  and ", "found newer and kept", "found older and kept"]);
  });

  it.each([
    ["full", "No space left on device"],
    ["failing", "Input/output error"],
  ] as const)("refuses writes to a %s disk", (fault, error) => {
    const { disk, lines } = bench.start([program, "writes"]);
    disk[fault] = true;
    wait(1);
    expect(lines.at(-1)).toBe(error);
  });

  it("keeps what msync has synced through a power loss", () => {
    const { node, disk, lines } = bench.start([program, "maps"]);
    disk.unsynced = "lost";
    wait(1);
    bench.world.powerOff(node);
    bench.world.start(node);
    wait(1);
    expect(lines).toEqual(["found ", "found kept"]);
  });

  it.each([
    ["full", ["= 0", "= 8000", "= 191"]],
    ["failing", Array(3).fill("fails: Input/output error")],
  ] as const)("syncs and writes to reserved space on a %s disk as Linux does", (fault, results) => {
    const { disk, lines } = bench.start([program, "prepares"]);
    wait(1);
    disk[fault] = true;
    wait(2);
    expect(lines.map((line) => line.replace(/.*\) /, ""))).toEqual(results);
  });

  it.each([
    ["keepalive", "stays on", "End after 60"],
    ["keepalive", "stays off", "Connection timed out after 16"],
    ["keepalive", "restarts", "Connection reset by peer after 10"],
    ["user-timeout", "stays on", "End after 60"],
    ["user-timeout", "stays off", "Connection timed out after 8"],
    ["no option", "stays off", undefined],
  ])("with %s and a silent peer that %s, reports: %s", (option, fate, outcome) => {
    const peer = bench.start([program, "reads-late"]);
    const { lines } = bench.start([program, "awaits", option]);
    wait(3);
    if (fate !== "stays on") bench.world.powerOff(peer.node);
    if (fate === "restarts") bench.world.start(peer.node);
    wait(58.5);
    if (fate === "stays on") bench.world.kill(peer.node);
    wait(1);
    expect(lines[0]).toBe(outcome);
  });

  it.each([
    ["cleanly", "End after 0"],
    ["linger", "Connection reset by peer after 0"],
    ["unread", "Connection reset by peer after 0"],
  ])("tells another machine how it closed: %s", (how, outcome) => {
    bench.start([program, "closes", how]);
    expect(bench.finish(bench.start([program, "awaits", "nothing"])).lines).toEqual([outcome]);
  });

  it("takes the numbers of C++'s random_device from the seed", () => {
    const source = `#include <cstdio>
      #include <random>
      int main() { std::random_device device; std::printf("%u %u", device(), device()); }`;
    const drawing = join(folder, "drawing");
    execFileSync("c++", ["-x", "c++", "-", "-o", drawing], { input: source });
    const [first, again, other] = ["1", "1", "2"].map(
      (seed) => runProgram(folder, [drawing], seed).lines,
    );
    expect(first).toEqual([expect.stringMatching(/^\d+ \d+$/)]);
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });

  it("holds back a writer until the other machine reads", () => {
    const reader = bench.start([program, "reads-late"]);
    const writer = bench.start([program, "floods"]);
    wait(50);
    expect(writer.lines.at(-1)).toBe("1 MB");
    expect(bench.finish(reader).lines).toEqual([String(8 << 20)]);
    expect(writer.outcome).toBe(0);
  });

  it("pauses and kills all of its processes, even daemons", () => {
    const { node, lines } = bench.start([program, "daemons"]);
    wait(2.5);
    bench.world.pause(node);
    wait(10);
    expect(lines).toHaveLength(3);
    expect(processes()).toHaveLength(3);
    bench.world.kill(node);
    expect(processes()).toEqual([]);
  });

  it("changes none of the host's files, and connects only to simulated machines", () => {
    const outside = join(folder, "outside");
    writeFileSync(outside, "original", { mode: 0o600 });
    const { lines } = runProgram(folder, [program, "escapes", outside]);
    expect(lines.map((line) => line.replace(/.*\) /, ""))).toEqual([
      ...["= 0", "= 7", "= 0", "= 0"],
      "fails: Connection refused",
    ]);
    expect([readFileSync(outside, "utf8"), statSync(outside).mode & 0o777]).toEqual([
      "original",
      0o600,
    ]);
  });

  it.each([
    ["traces", /^machine made the system call ptrace, which is not supported$/],
    ["invents", /^machine made system call 499, which is not supported$/],
    ["watches", /^machine changed .*\/new while it was watched with inotify/],
    ["stamps", /^machine set socket option 29 of level 1, which is not supported$/],
    ["limits", /^machine lowered RLIMIT_AS, which is not enforced$/],
    ["spins", /^machine ran for 10 CPU seconds without a system call/],
    ["asks-cpu", /^it does not repeat\. .* one printed "\w+\\n", and the other printed .*RDRAND/],
  ])("gives up on a program that %s, and says why", (task, reason) => {
    expect(runProgram(folder, [program, task], "1", task === "asks-cpu").outcome).toMatch(reason);
  });
});

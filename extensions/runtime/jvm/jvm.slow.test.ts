import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { MILLISECOND, SECOND, World } from "../../../src/sim/index.ts";
import { hostsOf, INODES, installation, Jvm, type JvmOptions, tcpOf } from "./index.ts";
import { missing } from "./testing/missing.ts";

const folder = mkdtempSync(join(tmpdir(), "trial-jvm-"));

type RunOptions = {
  seed?: string;
  started?: (jvm: Jvm, world: World, output: string[]) => void;
} & Pick<
  JvmOptions,
  "disk" | "slack" | "shuffles" | "synced" | "observed" | "probed" | "redirectsWrites"
>;

/** Runs a program until it exits, and returns its output. */
function run(
  name: string,
  commandLine: readonly string[],
  { seed = "1", slack = 0, shuffles = false, started, ...rest }: RunOptions = {},
): string[] {
  const world = new World({ seed });
  const output: string[] = [];
  const node = world.addNode({
    name,
    group: "client",
    factory: (context) =>
      new Jvm({
        context,
        folder: join(folder, name),
        commandLine: ["-cp", join(folder, "classes"), ...commandLine],
        hosts: hostsOf(world),
        network: tcpOf(world, context),
        startsIn: SECOND,
        slack,
        shuffles,
        ...rest,
        printed: (text) => output.push(text),
        exited: (code, reason) => {
          output.push(`exit ${code}${reason === null ? "" : `: ${reason}`}`);
          context.exit();
        },
      }),
  });
  world.start(node);
  started?.(node.process as Jvm, world, output);
  try {
    world.runUntilCondition(() => !node.running, 100 * SECOND);
  } finally {
    world.close();
  }
  return output;
}

/**
 * Runs a client and a server that is killed after four seconds. Returns their output and thread
 * trace.
 */
function trial(name: string) {
  const world = new World({ seed: "7" });
  const output: string[] = [];
  const processes: (number | undefined)[] = [];
  const add = (node: string, ...commandLine: string[]) =>
    world.addNode({
      name: node,
      group: "client",
      factory: (context) => {
        const jvm = new Jvm({
          context,
          folder: join(folder, name, node),
          commandLine: ["-cp", join(folder, "classes"), "Echo", ...commandLine],
          hosts: hostsOf(world),
          network: tcpOf(world, context),
          startsIn: SECOND,
          printed: (text) => output.push(`${node}: ${text}`),
          exited: (code) => {
            output.push(`${node} exits with ${code}`);
            context.exit();
          },
        });
        processes.push(jvm.pid);
        return jvm;
      },
    });
  const server = add("server", "serve");
  const client = add("client", "ask", "server");
  world.start(server);
  world.start(client);
  world.runUntil(4.5 * SECOND);
  world.kill(server);
  world.runUntil(6.5 * SECOND);
  world.start(server);
  world.runUntil(9.9 * SECOND);
  world.stop(client);
  world.runUntil(11 * SECOND);
  world.close();
  return { output, fingerprint: String(world.fingerprint), processes };
}

describe.skipIf(missing !== "")(`a JVM in a world${missing && `: ${missing}`}`, () => {
  beforeAll(() => {
    const sources = [
      "Absolute",
      "Blocked",
      "Echo",
      "Endless",
      "Interfaces",
      "Observed",
      "Races",
      "Replace",
      "Sets",
      "Spin",
      "Synced",
      "Threads",
      "Sandbox",
    ].map((name) => join(import.meta.dirname, "testing", `${name}.java`));
    const agent = join(dirname(installation().library), "machine.jar");
    execFileSync("javac", ["-cp", agent, "-d", join(folder, "classes"), ...sources]);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  describe("a race between threads", { timeout: 120_000 }, () => {
    const SEEDS = ["1", "2", "3", "4", "5"];
    const race = (headStart: number, options: RunOptions) =>
      run("race", ["Races", String(headStart)], options).join(", ");
    /** Starts one stall for each of the times at which they end. */
    const stalls =
      (share: number, ...ends: number[]): RunOptions["started"] =>
      (jvm, world, output) => {
        const releases = ends.map(() =>
          jvm.stallThreads(share, (name) => output.push(`held ${name}`)),
        );
        for (const [i, release] of releases.entries()) {
          world.runUntil(ends[i]);
          output.push("released");
          release();
        }
      };

    it("shows only if the seed picks the threads, and repeats with its seed", () => {
      for (const seed of SEEDS) expect(race(0, { seed })).toBe("loaded, exit 0");
      const outputs = SEEDS.map((seed) => race(0, { seed, shuffles: true }));
      expect(new Set(outputs)).toEqual(new Set(["loaded, exit 0", "not loaded, exit 0"]));
      expect(SEEDS.map((seed) => race(0, { seed, shuffles: true }))).toEqual(outputs);
    });

    it("shows despite a head start if a stall holds up only the first thread", () => {
      const stalled = (seed: string) => race(100, { seed, started: stalls(350_000, 2 * SECOND) });
      const outputs = SEEDS.map(stalled);
      const lost = outputs.findIndex((one) =>
        one.endsWith("held loader, not loaded, released, exit 0"),
      );
      expect(lost, outputs.join("\n")).not.toBe(-1);
      expect(stalled(SEEDS[lost])).toBe(outputs[lost]);
      expect(race(100, { seed: SEEDS[lost], shuffles: true })).toBe("loaded, exit 0");
    });

    it("waits for the last of two stalls", () => {
      const output = race(100, { started: stalls(1_000_000, 2 * SECOND, 3 * SECOND) });
      expect(output).toMatch(/held main, released, released, loaded, exit 0$/);
    });
  });

  it("orders sets by the seed, regardless of what the JIT compiled during startup", () => {
    const interpreted = run("sets", ["-Xint", "Sets"]);
    expect(interpreted).toHaveLength(4);
    const eager = ["-Xbatch", "-XX:CompileThresholdScaling=0.05", "Sets"];
    // Repeat, because a salt from the clock would match half of the time.
    for (let i = 0; i < 6; i++) expect(run("sets", eager)).toEqual(interpreted);
    const others = ["2", "3", "4"].map((seed) => run("sets", ["Sets"], { seed }));
    expect(others).not.toEqual([interpreted, interpreted, interpreted]);
  });

  it("reports the changes of a watched field without affecting the program", () => {
    const reports: string[] = [];
    const observed = (report: string) => void reports.push(report);
    const output = run("observed", ["Observed", "other|count.value.value"], { observed });
    expect(reports).toEqual(["1", "2"]);
    expect(output).toEqual(run("observed", ["Observed"]));
    run("observed", ["Observed", "count.size|length"], { observed });
    expect(reports.at(-1)).toBe("java.util.Optional has no field size or length");
  });

  it("keeps what it writes under absolute paths on its own disk", () => {
    const host = mkdtempSync(join(folder, "host-"));
    for (const name of ["kept", "log"]) writeFileSync(join(host, name), "old");
    const start = (machine: string) =>
      run(machine, ["Absolute", host], { redirectsWrites: true, synced: () => {} });
    expect(start("absolute")).toEqual([
      "+, old more",
      "[kept, log, state, state/deep, state/deep/count] [kept, log, state]",
      "true false null 0",
      "exit 0",
    ]);
    expect([start("absolute")[0], start("another")[0]]).toEqual([
      "++, old more more",
      "+, old more",
    ]);
    expect(readdirSync(host)).toEqual(["kept", "log"]);
    expect(readFileSync(join(host, "log"), "utf8")).toBe("old");
  }, 60_000);

  it("has a loopback interface, and one with its machine's address", () => {
    expect(run("interfaces", ["Interfaces"])).toEqual([
      "lo 127.0.0.1 true true",
      "eth0 10.0.0.1 false true",
      "02420a000001",
      "exit 0",
    ]);
  });

  it("communicates, restarts with its files, and is reproducible from the seed", () => {
    const first = trial("first");
    const answers = first.output.filter((line) => /^client: \d+ [0-9a-f-]{36}$/.test(line));
    expect(answers.length).toBeGreaterThan(4);
    expect(first.output).toContain("server: life 1");
    expect(first.output).toContain("server: life 2");
    expect(first.output.join("\n")).toContain("ConnectException: Connection refused");
    expect(first.output.at(-1)).toBe("client exits with 143");
    const second = trial("second");
    expect(second.output).toEqual(first.output);
    expect(second.fingerprint).toBe(first.fingerprint);
    for (const pid of [...first.processes, ...second.processes]) {
      expect(isRunning(pid as number)).toBe(false);
    }
  }, 120_000);

  it("never reuses the inode of a synced file", () => {
    const inodes = new Set<string>();
    const synced = (inode: number) => void inodes.add(String(inode));
    expect(run("replace", ["Replace"], { synced })).toEqual(["exit 0"]);
    expect(inodes.size).toBe(10);
    expect(new Set(readdirSync(join(folder, "replace", INODES)))).toEqual(inodes);
  });

  it("sees the syncs of SYNC, DSYNC, rws, rwd and a mapped buffer", () => {
    const lengths = new Map<number, number>();
    const output = run("synced", ["Synced"], {
      synced: (inode, length) => lengths.set(inode, length),
    });
    expect(output).toEqual(["timeout value is negative", "exit 0"]);
    expect([...lengths.values()]).toEqual([1, 2, 3, 4, 5]);
  });

  it("blocks only the thread that uses a blocked file, until the disk releases it", () => {
    let world: World;
    const disk = {
      blockedFiles: "block*",
      blocked: (_path, done) => world.at(world.now + SECOND, done),
      sync: (_inode, _length, done) => done(),
      changedState: () => null,
      reachedCrashPoint() {},
    };
    const started = (_jvm, own) => {
      world = own;
    };
    expect(run("blocked", ["Blocked"], { disk, started })).toEqual([
      "free 9/0 2/0 3/0 4/0 5/0 synced/0",
      "awake",
      "blocked 9/1 2/1 3/1 4/1 5/1 synced/1",
      "exit 0",
    ]);
  });

  it.each([2, 7])("stops at a crash point before deletion %i", (nth) => {
    const states = [{ writes: nth, state: "d-" }];
    let syncs = 0;
    let world: World;
    const disk = {
      blockedFiles: "",
      sync(_inode, _length, done) {
        syncs++;
        world.at(world.now + SECOND, done);
      },
      changedState: () => states.pop() ?? null,
      reachedCrashPoint() {
        throw new Error(`crashed after ${syncs} syncs`);
      },
    };
    const started = (_jvm, own) => {
      world = own;
    };
    expect(() => run(`delete-${nth}`, ["Replace"], { disk, started })).toThrow(
      `after ${nth} syncs`,
    );
    expect(readdirSync(join(folder, `delete-${nth}`), { recursive: true }).join()).toContain(
      "state",
    );
  });

  it("reports a probe from a turn that never ends", () => {
    const probed = (probe: number): never => {
      throw new Error(`reached probe ${probe}`);
    };
    expect(() => run("endless", ["Endless"], { probed })).toThrow("reached probe 7");
  });

  it("schedules a spinning thread less and less often", () => {
    const [looks, exit] = run("spin", ["Spin"], { slack: 16 * MILLISECOND });
    // At one microsecond per clock read, there would be ten million.
    expect(Number(looks)).toBeGreaterThan(1_000);
    expect(Number(looks)).toBeLessThan(100_000);
    expect(exit).toBe("exit 0");
  }, 120_000);

  it.for(["platform", "virtual"])(
    "lets the seed order %s threads",
    { timeout: 120_000 },
    (kind, { skip }) => {
      const isVirtual = kind === "virtual";
      skip(isVirtual && Number.parseInt(installation().java.version, 10) < 21, "needs Java 21");
      const under = (seed: string) => run(kind, ["Threads", kind], { seed, shuffles: true });
      const first = under("1");
      expect(first).toEqual([
        expect.stringMatching(/^order \d{30}$/),
        "30 sleeps under one monitor: 30 s",
        "handed over: 10",
        "pool: 19900",
        "interrupted channel: java.nio.channels.ClosedByInterruptException",
        `interrupted socket: java.net.SocketException: ${isVirtual ? "Closed by interrupt" : "Socket closed"}`,
        "exit 0",
      ]);
      expect(under("1")).toEqual(first);
      expect(under("2")[0]).not.toBe(first[0]);
    },
  );

  it("cannot reach the real machine", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const outside = mkdtempSync(join(tmpdir(), "trial-outside-"));
    const bystander = spawn("sleep", ["100"]);
    const output = run("sandbox", ["Sandbox", String(port), outside, String(bystander.pid)]);
    expect(output).toEqual([
      "Socket fails: java.net.ConnectException: Connection refused",
      "Socket by name fails: java.net.ConnectException: Connection refused",
      "SocketChannel fails: java.net.ConnectException: Connection refused",
      "AsynchronousSocketChannel fails: java.io.IOException: a trial has no asynchronous channels (NIO.2): use NIO",
      "URL fails: java.net.ConnectException: Connection refused",
      "HttpClient fails: java.net.ConnectException",
      "DatagramSocket fails: java.net.BindException: Permission denied",
      "name: 198.18.0.1",
      "name by DNS: 198.18.0.1",
      "DatagramChannel fails: java.net.SocketException: a trial has no UDP",
      "own name: sandbox",
      'process fails: java.io.IOException: Cannot run program "touch": a trial starts no other programs',
      `file fails: java.nio.file.AccessDeniedException: ${outside}/written`,
      `old file fails: java.io.FileNotFoundException: ${outside}/written (Permission denied)`,
      "link: out",
      "file by a link fails: java.nio.file.AccessDeniedException: out",
      "own file: /proc/self/cwd/own",
      "temporary file: made",
      "pid: 1",
      "signal: false",
      "up time: true",
      "pair: hello",
      "exit 0",
    ]);
    expect(readdirSync(outside)).toEqual([]);
    expect(bystander.kill()).toBe(true);
    rmSync(outside, { recursive: true });
    let connections = 0;
    server.on("connection", () => connections++);
    await new Promise((done) => setTimeout(done, 100));
    expect(connections).toBe(0);
    server.close();
  }, 120_000);
});

/** An exited process stays a zombie until Node reaps it. */
function isRunning(pid: number): boolean {
  try {
    return !/\) Z/.test(
      execFileSync("cat", [`/proc/${pid}/stat`], { encoding: "utf8", stdio: "pipe" }),
    );
  } catch {
    return false;
  }
}

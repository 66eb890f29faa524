/** Compares and runs a tiny stand-in for Kafka. The first run downloads ASM with Maven. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { World } from "../../../src/sim/index.ts";
import { changeCoverage } from "../../../src/trial/judge/change-coverage.ts";
import { changedClasses, methodName, probedMethods } from "../../runtime/jvm/changed-classes.ts";
import { installation } from "../../runtime/jvm/index.ts";
import { packJar } from "../../runtime/jvm/jar.ts";
import { missing } from "../../runtime/jvm/testing/missing.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { kafkaNetwork } from "../network/network.ts";
import { kafkaJvm } from "../nodes/kafka-jvm.ts";
import { isIndex, RealDisk } from "../nodes/real-disk.ts";
import { missingTools } from "./required-tools.ts";

const SOURCE = `package kafka;
public class Log {
  static final int SIZE = size();
  static int size() { return 1; }
  static void clean() { run(() -> System.out.print("clean")); }
  static void append(int offset) {
    if (offset < 0)
      throw new IllegalStateException(offset < -1 ? "far" : "near");
    run(() -> System.out.println("append"));
  }
  static void run(Runnable task) { task.run(); }
  public static void main(String[] arguments) throws Exception { append(0); Thread.sleep(9999999); }
}`;
const CLEAN = SOURCE.split("\n")[4] as string;

const OBSERVER = `package kafkatrial.probe;
public class Caller extends kafkatrial.Observer {
  private final Runnable task;
  public Caller(Runnable task) { this.task = task; }
  @Override protected byte[] report() { task.run(); return null; }
  @Override protected void starting(Thread thread) {}
}`;

const hasTools = missing === "" && missingTools().length === 0;

describe.skipIf(!hasTools)("a patch", { timeout: 120_000 }, () => {
  const folder = temporaryFolder();
  const classPath = join(folder.path, "kafka.jar");
  let builds = 0;
  function compile(source: string): string {
    const at = join(folder.path, String(builds++));
    mkdirSync(at);
    writeFileSync(join(at, "Log.java"), source);
    writeFileSync(join(at, "Caller.java"), OBSERVER);
    const javac = join(installation().java.home, "bin/javac");
    const agent = join(dirname(installation().library), "machine.jar");
    execFileSync(
      javac,
      ["-J-XX:TieredStopAtLevel=1", "-cp", agent, "-d", "main", "Log.java", "Caller.java"],
      { cwd: at },
    );
    return at;
  }
  const patched = (source: string) =>
    changedClasses({ classPath, patch: compile(source) }, () => {});
  function run(jar: string) {
    const probes = new Set<number>();
    const printed: string[] = [];
    const world = new World({ seed: "1" });
    const launch = {
      jars: `${jar}:${classPath}`,
      logging: [],
      jvmOptions: ["-Xverify:remote"],
      changedJar: jar,
      probed: (probe: number) => probes.add(probe),
    };
    const disk = new RealDisk(join(folder.path, `b${builds}`, "disk"), isIndex);
    const node = world.addNode({
      ...{ name: "b1", group: "broker", disk },
      factory: (context) =>
        kafkaJvm(world, launch, {
          ...{ context, disk, folder: join(folder.path, `b${builds}`), commandLine: ["kafka.Log"] },
          network: kafkaNetwork(world, context),
          printed: (line) => printed.push(line),
          exited: () => context.exit(),
        }),
    });
    world.start(node);
    world.runUntil(1_000_000);
    world.close();

    return { probes, printed };
  }
  beforeAll(() => packJar(join(compile(SOURCE), "main"), classPath), 60_000);
  afterAll(() => folder.remove());

  test("changes nothing if it only moves lines and renumbers lambdas", () => {
    const moved = SOURCE.replace(CLEAN, "\n").replace(/}$/, `${CLEAN}}`);
    expect(() => patched(moved)).toThrow("the patch changes nothing");
  });

  test.each([
    ["return 1;", "return 2;", "code that runs in the static initializer"],
    ["static final int", "int extra; static final int", "the fields or constants"],
    ["task.run(); }", "task.run(); } void extra() {}", "the set of methods"],
  ])("needs its own image if it replaces %s with %s", (from, to, what) => {
    const { obstacle } = patched(SOURCE.replace(from, to));
    expect(obstacle).toBe(`it changes ${what} of kafka.Log`);
  });

  test("reports the lines that ran in a process that is then killed", () => {
    const source = SOURCE.replace(CLEAN, "")
      .replace(/}$/, `${CLEAN.replace('"clean"', '"cleaned"')}}`)
      .replace("offset < 0", "offset < -5")
      .replace("IllegalStateException", "IllegalArgumentException");
    const { jar, obstacle, code } = patched(source);
    expect(obstacle).toBeNull();

    const { probes, printed } = run(jar);
    expect(printed).toEqual(["append"]);
    expect(changeCoverage(code, probes, "cold").methods).toMatchObject([
      { name: "append", executed: true, changedLines: [7, 8], linesNotExecuted: [8] },
      { name: expect.stringContaining("lambda$clean"), executed: false, changedLines: [13] },
    ]);
  });

  test("counts only the program's calls of a method that the observer calls too", () => {
    const observed = "new kafkatrial.probe.Caller(() -> { both(); observed(); }).install();";
    const source = SOURCE.replace(
      "append(0);",
      `${observed} Thread.sleep(9); both(); append(0);`,
    ).replace(/}$/, "static void both() {}\nstatic void observed() {} }");
    const { jar, code } = patched(source);
    const { probes, printed } = run(jar);
    expect(printed).toEqual(["append"]);
    const { methods } = changeCoverage(code, probes, "cold");
    const executed = Object.fromEntries(methods.map(({ name, executed }) => [name, executed]));
    expect(executed).toMatchObject({ both: true, observed: false });
  });

  test("does not count the line below an inserted one that starts the same way", () => {
    const source = SOURCE.replace("    if (offset < 0)", "    if (offset > 5) return;\n$&");
    const { methods } = changeCoverage(patched(source).code, new Set(), "cold");
    expect(methods).toMatchObject([{ name: "append", changedLines: [7] }]);
  });

  test("counts the branches that each kind of condition took", () => {
    const conditions = [
      ["if (n > 0) n += 0;", 2, 2],
      ["if (n >= 0) n += 0;", 2, 1],
      ["if (n == 7) n += 0;", 2, 1],
      ["if (n < 2 && n != 0) n += 0;", 4, 4],
      ["if (n > offset + 2) n += 0;", 2, 1],
      ['if ((n == 1 ? null : "") == null) n += 0;', 4, 4],
      ["if (Log.class == Log.class) n += 0;", 2, 1],
      [
        "switch (n) { case 0: case 1: n += 0; break; case 2: case 3: n += 0; break; default: n += 0; }",
        3,
        2,
      ],
      [
        "switch (n - 2) { case -2: n += 0; break; case 99999: n += 0; break; default: n += 0; }",
        3,
        2,
      ],
    ];
    const loop = `for (int n = 0; n < 3; n++) {\n${conditions.map(([code]) => code).join("\n")} }`;
    const { jar, code } = patched(SOURCE.replace("if (offset < 0)", `${loop}\nif (offset < 0)`));
    const { probes, printed } = run(jar);
    expect(printed).toEqual(["append"]);
    const [file] = changeCoverage(code, probes, "cold").files;
    expect(file.name).toBe("kafka/Log.java");
    const measured = file.lines.slice(1, 1 + conditions.length);
    expect(measured.map((one) => [one.branches, one.branchesTaken])).toEqual(
      conditions.map((one) => one.slice(1)),
    );
  });

  test("names its methods as the probes in the whole release do", () => {
    const { jar, methods } = probedMethods(classPath, () => {});
    const ran = [...run(jar).probes].map((probe) => methods[probe]);
    const { code } = patched(SOURCE.replace('"append"', '"a"').replace('"clean"', '"c"'));
    const changed = code.methods.map(methodName);
    expect(changed.filter((name) => methods.includes(name))).toHaveLength(2);
    expect(changed.filter((name) => ran.includes(name))).toEqual([
      expect.stringContaining("append"),
    ]);
  });
});

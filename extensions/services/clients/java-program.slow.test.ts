import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { changeCoverageOf } from "../../../src/trial/judge/change-coverage.ts";
import { findJava } from "../../runtime/jvm/installation.ts";
import { compileJar, javaFilesIn } from "../../runtime/jvm/javac.ts";
import { missing } from "../../runtime/jvm/testing/missing.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { programOfArguments } from "../jvm/argument-file.ts";
import { driverOf } from "./libraries.ts";

const JAVA = { library: "java", version: "4.4.0" } as const;
const hasTools = missing === "" && spawnSync("sh", ["-c", "command -v mvn"]).status === 0;

function run(fields: object = {}) {
  const text = `name: a
description: b
kafka: 4.4
duration: 2s
topics: [{ name: orders }]
producers: [{ rate: 5 }]
clients: ${JSON.stringify({ ...JAVA, ...fields })}`;
  const file = parseSource({ argument: "a", file: join(import.meta.dirname, "a.yaml"), text });
  return runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
}

function prepared(...[clients, brokers]: Parameters<typeof driverOf>) {
  const driver = driverOf(clients, brokers);
  if (typeof driver === "string") throw new Error(driver);
  return { ...driver, classPath: programOfArguments(driver.module).classPath };
}

describe.skipIf(!hasTools)("the Java driver", { timeout: 600_000 }, () => {
  it("starts warm where there are images, and repeats", () => {
    const [first, second] = [run(), run()];
    expect([first.verdict, second.fingerprint]).toEqual(["held", first.fingerprint]);
    expect(first.scenario.clients?.cold).toBe(process.arch === "x64" ? undefined : true);
  });

  it("starts cold for its environment, and records that for a replay", () => {
    const { verdict, outcome, scenario } = run({ env: { TZ: "UTC" } });
    expect([verdict, scenario.clients?.cold]).toEqual(["held", true]);
    expect(outcome.acknowledged).toBeGreaterThan(0);
  });

  it("runs the changed classes of brokers of its own release only", () => {
    const cold = { ...JAVA, cold: true };
    const jar = prepared(cold).classPath.at(-1) as string;
    const brokers = { release: "4.4.0", patch: undefined, jar, probed: () => {} };
    const same = prepared(cold, brokers);
    expect([same.java?.sharesChanges, same.classPath[0]]).toEqual([true, jar]);
    expect(prepared(cold, { ...brokers, release: "4.0.2" }).java?.sharesChanges).toBe(false);
  });

  it("reports which lines of a patch ran", () => {
    const folder = temporaryFolder();
    onTestFinished(folder.remove);
    const patch = join(folder.path, "patch.jar");
    const files = javaFilesIn(join(import.meta.dirname, "testing", "patch"));
    const options = ["-Werror", "-cp", prepared({ ...JAVA, cold: true }).classPath.join(":")];
    compileJar(findJava().home, { what: "the patch", files, options }, patch);
    const result = run({ patch });
    expect(result.verdict).toBe("held");
    const serialize = changeCoverageOf(result)?.methods.find(({ name }) => name === "serialize");
    expect(serialize).toMatchObject({ executed: true, linesNotExecuted: [10] });
  });
});

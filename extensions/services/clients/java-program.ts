/** Decides which classes the Java driver runs, and whether it starts from a warm image. */
import { writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { InstrumentedKafka } from "../../../src/cluster/real-evidence.ts";
import type { Clients } from "../../../src/scenario/clients/clients-schema.ts";
import { cached, markUsed } from "../../runtime/jvm/cache.ts";
import {
  type ChangedClasses,
  changedClasses,
  LAUNCHER,
} from "../../runtime/jvm/changed-classes.ts";
import { jarWithAgent } from "../../runtime/jvm/compiled-jar.ts";
import type { PreparedDriver } from "../host/application-runtime.ts";
import { programOfArguments } from "../jvm/argument-file.ts";
import { announce } from "../jvm/progress.ts";
import { prepareImage } from "../jvm/warm-start.ts";

const ARGUMENTS = "driver.args";

/** `driver` is the folder of the built driver, and `warmUp` that of the warm-up's sources. Throws NoJava. */
export function javaProgram(
  driver: string,
  warmUp: string,
  { version, patch, cold, env = {} }: Clients,
  brokers?: InstrumentedKafka,
): Pick<PreparedDriver, "module" | "java"> {
  const plain = join(driver, ARGUMENTS);
  const sharesChanges =
    brokers !== undefined &&
    brokers.release === version &&
    (patch === undefined || resolve(patch) === brokers.patch);
  const own = sharesChanges || patch === undefined ? undefined : patchedClasses(plain, patch);
  const jar = sharesChanges ? brokers.jar : own?.jar;
  const module = jar === undefined ? plain : withClassesFirst(plain, jar);
  const changes = { sharesChanges, ...(own && { code: own.code }) };
  // An image has its environment, log level and JVM options already.
  if (cold === true || Object.keys(env).length > 0) {
    return { module, java: { ...changes, start: "cold" } };
  }
  const warmUpJar = (): string => jarWithAgent({ name: "driver-warm-up", folders: [warmUp] });
  const obstacle = prepareImage(module, `kafka-clients ${version}`, warmUpJar);
  const start =
    obstacle === null ? ({ start: "warm" } as const) : ({ start: "cold", obstacle } as const);
  return { module, java: { ...changes, ...start } };
}

/** All trials of a command run the same code, even if the patch is compiled again meanwhile. */
const patches = new Map<string, ChangedClasses>();

function patchedClasses(module: string, patch: string): ChangedClasses {
  const key = `${module} ${resolve(patch)}`;
  const known = patches.get(key);
  if (known !== undefined && markUsed(dirname(known.jar))) return known;
  const classPath = programOfArguments(module).classPath.join(":");
  const classes = changedClasses({ classPath, patch: resolve(patch) }, announce);
  patches.set(key, classes);
  return classes;
}

/** Returns another argument file, whose launcher reports the probes in `jar`. */
function withClassesFirst(module: string, jar: string): string {
  const classPath = [jar, ...programOfArguments(module).classPath].join(":");
  const text = `-cp ${JSON.stringify(classPath)} ${LAUNCHER} Driver\n`;
  const write = (made: string): void => writeFileSync(join(made, ARGUMENTS), text);
  return join(cached("client-patches", [text], write), ARGUMENTS);
}

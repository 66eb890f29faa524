/**
 * A class data sharing archive for brokers and controllers. The first trial on an installation
 * records which classes they load. After that, JVMs start in half the time.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { installation as findAgent } from "../apps/jvm/index.ts";

export interface Classes {
  /** The class path. */
  readonly jars: string;
  /** The path of the archive. It exists from the second run on. */
  readonly archive: string;
}

/** Enough for what a trial writes, and small enough to run many JVMs on one machine. */
export const HEAP = "-Xmx256m";
/** The archive works only in JVMs with the same options. */
const LIKE_TRIALS = ["-XX:+UseSerialGC", HEAP];
const LIST = "classes.lst";

/**
 * The JVM options to start from the archive or, if there is none, to record the loaded classes in
 * `folder`.
 */
export function archiveOptions({ archive }: Classes, folder: string): string[] {
  return existsSync(archive)
    ? [`-XX:SharedArchiveFile=${archive}`]
    : [`-XX:DumpLoadedClassList=${join(folder, LIST)}`];
}

/** Creates the archive if the JVMs under `folder` have recorded their classes. */
export function archiveClasses(
  { archive, jars }: Classes,
  folder: string,
  say: (text: string) => void,
): void {
  if (existsSync(archive)) return;
  const lists = readdirSync(folder)
    .map((machine) => join(folder, machine, LIST))
    .filter(existsSync);
  if (lists.length === 0) return;
  say("creating a class archive (once), which halves the time of later runs");
  const lines = new Set(lists.flatMap((list) => linesOf(list)));
  const wanted = [...lines].filter(
    (line) => line !== "" && !/^(#|kafkatrial\/)|source:/.test(line),
  );
  const whole = join(folder, LIST);
  writeFileSync(whole, `${wanted.join("\n")}\n`);
  for (const list of lists) rmSync(list);
  const made = `${archive}.${process.pid}-${threadId}`;
  const dump = [
    "-Xshare:dump",
    `-XX:SharedClassListFile=${whole}`,
    `-XX:SharedArchiveFile=${made}`,
  ];
  try {
    const { command } = findAgent().java;
    execFileSync(command, [...dump, ...LIKE_TRIALS, "-cp", jars], { stdio: "ignore" });
    renameSync(made, archive);
  } catch {
    // Trials also work without the archive. They take twice as long.
    rmSync(made, { force: true });
  }
}

/**
 * Drops the last line, which a kill may have truncated, and the ids that are valid only within one
 * list.
 */
function linesOf(list: string): string[] {
  return readFileSync(list, "utf8")
    .replaceAll(/ id: \d+$/gm, "")
    .split("\n")
    .slice(0, -1);
}

/**
 * An archive of the classes that brokers and controllers load. The first trial on an installation writes
 * down which they are; from then on JVMs start in half the time.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { installation as findAgent } from "../apps/jvm/index.ts";

export interface Classes {
  /** Their class path. */
  readonly jars: string;
  /** Classes as a JVM has read them before; there from the second run on. */
  readonly archive: string;
}

/** Enough for what a trial writes; a machine holds many of these. */
export const HEAP = "-Xmx256m";
/** As the JVMs of a trial have them: an archive fits no others. */
const LIKE_TRIALS = ["-XX:+UseSerialGC", HEAP];
const LIST = "classes.lst";

/** Options of a JVM that starts from the archive, or writes into its machine's folder what belongs there. */
export function archiveOptions({ archive }: Classes, folder: string): string[] {
  return existsSync(archive)
    ? [`-XX:SharedArchiveFile=${archive}`]
    : [`-XX:DumpLoadedClassList=${join(folder, LIST)}`];
}

/** Makes the archive if the machines in `folder` have said what belongs into it. */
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
  say("keeping Kafka's classes as the JVM has read them, once: the next run takes half the time");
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
    // Trials run without it, in twice the time.
    rmSync(made, { force: true });
  }
}

/** Without the last line, which a kill may have cut; and without the numbers that hold in one list only. */
function linesOf(list: string): string[] {
  return readFileSync(list, "utf8")
    .replaceAll(/ id: \d+$/gm, "")
    .split("\n")
    .slice(0, -1);
}

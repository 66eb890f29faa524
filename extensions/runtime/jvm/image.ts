/**
 * Saves a JVM as an image after a warm-up, so that later processes start with its loaded classes and
 * compiled code.
 *
 * The warm-up runs in virtual time, so images that are built separately behave identically. A restored
 * process maps the image privately, so no trial can affect another.
 *
 * | Step | Where |
 * |---|---|
 * | Run the warm-up, control the JIT, and reseed after a restore | `java/kafkatrial/Image.java` |
 * | Stop all threads and write the memory | `agent/image-save.c` |
 * | Check the image and map it into a new process | `native/restore.c` |
 * | Recreate threads, files and signal handlers | `agent/image-resume.c` |
 */
import { mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../temporary-folder.ts";
import { reasonOfCrash } from "./crash.ts";
import { type LoopbackResult, runOnLoopback } from "./loopback.ts";
import { loadAddon } from "./native-processes.ts";
import { nativeProgram } from "./native-programs.ts";
import { IMAGE_FILE, type JvmImage, type ProcessOptions, startProcess } from "./process.ts";
import { NoJava } from "./run-tool.ts";

/** How to warm up a JVM. */
export interface WarmUp {
  /** JVM options and the class path. They are fixed for every process that is restored. */
  readonly options: readonly string[];
  /** The main class and its arguments. */
  readonly command: readonly string[];
  /** Writes the files that the warm-up needs into its working directory. */
  readonly prepare?: (disk: string) => void;
  /**
   * If set, the warm-up continues from this image instead of starting a JVM, and `options` are limited to
   * those of a restored process.
   */
  readonly parent?: JvmImage;
  /** If true, the command saves the image, instead of running inside `kafkatrial.Image`. */
  readonly savesItself?: boolean;
}

/** No image is available. The program can still run on a fresh JVM. */
export class NoImage extends Error {
  /** True if the warm-up itself failed, which it would do again. */
  readonly isPermanent: boolean;

  constructor(message: string, isPermanent = false) {
    super(message);
    this.isPermanent = isPermanent;
  }
}

const AGENT = "seed=1,host=localhost,slack=16000000,sync=1,carry=1,image=1";
const PROBE = "kafkatrial.Image$Probe";
/** The exit code of a warm-up that threw an exception. */
const THREW = 1;

const IMAGE_OPTIONS = [
  // Java 25 would map its classes at a low address, where the restore program is.
  "-XX:ArchiveRelocationMode=0",
  // Otherwise class loading triggers full collections, and soft references expire by real time.
  ...["-XX:MetaspaceSize=512m", "-XX:SoftRefLRUPolicyMSPerMB=1000000000"],
  // Optimize hot methods early, and notice methods that run only a few times.
  ...["-XX:TieredStopAtLevel=4", "-XX:Tier4InvocationThreshold=1500"],
  ...["-XX:Tier4CompileThreshold=8000", "-XX:Tier0InvokeNotifyFreqLog=2"],
  "-XX:Tier3InvokeNotifyFreqLog=4",
  // A compilation can load classes, so neither its time nor its necessity may depend on the host's load.
  ...["-Xbatch", "-XX:Tier3LoadFeedback=1000000", "-XX:Tier4LoadFeedback=1000000"],
  ...["-XX:Tier3DelayOn=1000000", "-XX:TieredCompileTaskTimeout=1000000"],
  // Compile all branches, including those that only a fault reaches, and keep the code.
  ...["-XX:PerMethodTrapLimit=0", "-XX:PerBytecodeTrapLimit=0"],
  ...["-XX:ReservedCodeCacheSize=240m", "-XX:-UseCodeCacheFlushing", "-XX:-ClassUnloading"],
  // A restored JVM cannot recompile, so a wrong guess about a type would deoptimize every call.
  "-XX:-UseTypeSpeculation",
  // Otherwise an exception's text would depend on how its thrower was compiled.
  "-XX:-OmitStackTraceInFastThrow",
];

/** Returns the image in a folder, which may not exist yet. Throws NoImage on an unsupported platform. */
export function imageIn(folder: string): JvmImage {
  if (process.arch !== "x64") throw new NoImage(`images need x86-64, and this is ${process.arch}`);
  if (!/\/libc(\.so\.6|-2\.\d+\.so)/.test(readFileSync("/proc/self/maps", "utf8"))) {
    throw new NoImage("images need glibc");
  }
  try {
    loadAddon();
    return { folder, restorer: nativeProgram("restore") };
  } catch (error) {
    throw error instanceof NoJava ? new NoImage(error.message) : error;
  }
}

/** Everything besides the JDK and the agent that determines an image's contents. */
export function identityOf({ options, command, parent }: WarmUp): string[] {
  if (parent !== undefined) return [parent.folder, ...options, ...command];
  // Compiled code uses this processor's instructions.
  const processor = /^flags.*/m.exec(readFileSync("/proc/cpuinfo", "utf8"))?.[0] ?? "";
  return [processor, AGENT, ...IMAGE_OPTIONS, ...options, ...command];
}

/** Runs the warm-up and writes the image into its folder. Throws NoImage. */
export function saveImage(
  image: JvmImage,
  { options, command, prepare, parent, savesItself }: WarmUp,
  onTurn: (percent: number) => void = () => {},
): void {
  const folder = join(image.folder, "warm-up");
  mkdirSync(join(folder, "disk"), { recursive: true });
  prepare?.(join(folder, "disk"));
  const fixed = parent === undefined ? IMAGE_OPTIONS : [];
  const saver = savesItself === true ? [] : ["kafkatrial.Image"];
  const commandLine = [...fixed, ...options, ...saver, ...command];
  // More arenas would only add mappings, because one thread runs at a time.
  const { exit, output, console } = run(
    { folder, commandLine, image: parent, env: { MALLOC_ARENA_MAX: "1" } },
    onTurn,
  );
  if (exit === "stuck")
    throw new NoImage(`the warm-up made no progress${lastOutput(output)}`, true);
  if (exit === "crashed") throw new NoImage(`the warm-up crashed: ${reasonOfCrash(console)}`);
  if (exit !== 0) throw new NoImage(`the warm-up failed${lastOutput(output)}`, exit === THREW);
  renameSync(join(folder, "disk", IMAGE_FILE), join(image.folder, IMAGE_FILE));
  rmSync(folder, { recursive: true });
  const problem = problemOf(image);
  if (problem !== null) throw new NoImage(problem);
}

/** Saves and restores an empty JVM, to learn in a second whether this host can. Throws NoImage. */
export function testImageSupport(image: JvmImage): void {
  saveImage(image, { options: ["-Xmx32m", "-XX:TieredStopAtLevel=1"], command: [PROBE] });
}

/** Restores the image once. Returns why that fails, or null if it works. */
export function problemOf(image: JvmImage): string | null {
  const folder = temporaryFolder("java");
  try {
    const { exit, output, console } = run(
      { folder: folder.path, commandLine: [PROBE], image },
      () => {},
    );
    if (exit === 0) return null;
    if (console.trim() !== "") return reasonOfCrash(console).replace(/^kafka-trial: /, "");
    return `the restored JVM ${exit === "stuck" ? "did not exit" : "failed"}${lastOutput(output)}`;
  } finally {
    folder.remove();
  }
}

function run(
  options: Omit<ProcessOptions, "hosts">,
  onTurn: (percent: number) => void,
): LoopbackResult & { readonly console: string } {
  const jvm = startProcess(AGENT, { ...options, hosts: new Map() });
  try {
    return { ...runOnLoopback(jvm.pipe, onTurn), console: jvm.console() };
  } finally {
    jvm.kill();
  }
}

/** Returns the last exception in a program's output, or else its last line. */
function lastOutput(output: string): string {
  const lines = output.trim().split("\n");
  const line = lines.findLast((one) => /^(Caused by: )?[\w.$]+(Exception|Error)\b/.test(one));
  return output.trim() === "" ? "" : `: ${(line ?? lines.at(-1))?.slice(0, 300)}`;
}

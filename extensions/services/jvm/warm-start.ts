/** Starts a Java program from the image of a JVM in which a warm-up has exercised it. */
import { markUsed } from "../../runtime/jvm/cache.ts";
import { NoImage } from "../../runtime/jvm/image.ts";
import { cachedSmallImage } from "../../runtime/jvm/image-cache.ts";
import type { JvmOptions } from "../../runtime/jvm/jvm.ts";
import type { JvmImage } from "../../runtime/jvm/process.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { HEAP } from "./archive.ts";
import { programOfArguments } from "./argument-file.ts";
import { announce } from "./progress.ts";

const OPTIONS = [HEAP, "-Xms64m", "-Xmn8m", "-XX:-BytecodeVerificationRemote"];

interface Warm {
  readonly image: JvmImage;
  /** The main class and its arguments. */
  readonly command: readonly string[];
}

/** By argument file. A string says why there is no image, so that all trials of a command start alike. */
const prepared = new Map<string, Warm | string>();

/**
 * Builds the image for an argument file that starts with its class path. `warmUpJar` returns a jar with the
 * class `WarmUp`. Returns why the program has to start cold, or null.
 */
export function prepareImage(module: string, what: string, warmUpJar: () => string): string | null {
  const known = prepared.get(module);
  if (typeof known === "string") return known;
  if (known !== undefined && markUsed(known.image.folder)) return null;
  const { classPath, commandLine } = programOfArguments(module);
  const options = [...OPTIONS, "-cp", [...classPath, warmUpJar()].join(":")];
  let isAnnounced = false;
  const progress = (): void => {
    if (!isAnnounced) announce(`warming up a JVM with ${what}, once`);
    isAnnounced = true;
  };
  try {
    const image = cachedSmallImage({ options, command: ["WarmUp"] }, { say: announce, progress });
    prepared.set(module, { image, command: commandLine.slice(2) });
    return null;
  } catch (error) {
    if (!(error instanceof NoImage)) throw error;
    prepared.set(module, error.message);
    return error.message;
  }
}

/** Call `prepareImage` first. A restored JVM keeps its image's environment, so it gets `env` as properties. */
export function warmStartOf(host: ApplicationHost): Pick<JvmOptions, "commandLine" | "image"> {
  const { image, command } = prepared.get(host.module) as Warm;
  const properties = Object.entries(host.env).map(([name, value]) => `-D${name}=${value}`);
  return { image, commandLine: [...properties, ...command, ...host.args] };
}

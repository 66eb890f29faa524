/** Builds the probe, the Java code that reads a server's state from inside its JVM. See java/probe. */

import type { Code } from "../nodes/kafka-jvm.ts";
import { compiledJar } from "./java-sources.ts";

/** It takes a server's main class as its first argument. */
export const PROBE_MAIN = "kafkatrial.probe.Probe";

/** Concatenation through invokedynamic would generate classes in every process. */
const JAVAC_OPTIONS = ["-XDstringConcat=inline", "-Xlint:all"];

let jar: string | null = null;

/** Adds the probe to the class path. It is not part of an image, so changing it needs no new one. */
export function withProbe(code: Code): Code {
  jar ??= compiledJar({ name: "probe", folders: ["probe"], javacOptions: JAVAC_OPTIONS });
  return { ...code, jars: `${code.jars}:${jar}`, addedJar: jar };
}

/** Builds the image in which a seed is the same trial with and without changed classes. */
import { join } from "node:path";
import { jarWithAgent } from "./compiled-jar.ts";
import { cachedSmallImage, type ImageReporter } from "./image-cache.ts";
import { sourceFolder } from "./installation.ts";
import { START_MILLIS } from "./loopback.ts";
import { nativeProgram } from "./native-programs.ts";
import type { JvmImage } from "./process.ts";

/**
 * Returns a copy of `parent` in which the jar's classes are redefined and report their probes. They stay
 * interpreted, because a warm-up would change the JVM's state. Throws NoImage.
 */
export function sameStartImage(parent: JvmImage, jar: string, say: ImageReporter["say"]): JvmImage {
  const program = jarWithAgent({
    name: "same-start",
    folders: [join(sourceFolder(), "java", "changes", "same-start")],
  });
  const options = ["-cp", jar, "-cp", program];
  const operands = [jar, nativeProgram("identity-hashes"), String(START_MILLIS)];
  return cachedSmallImage(
    { parent, options, command: ["kafkatrial.SameStart", ...operands], savesItself: true },
    { say, progress: () => {} },
  );
}

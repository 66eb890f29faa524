/** Compiles Java sources into a jar. This is the only place that runs `javac`. */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { runTool } from "./run-tool.ts";

export interface Compilation {
  /** What is compiled, for error messages. For example, `the probe`. */
  readonly what: string;
  readonly files: readonly string[];
  /** The options for `javac`, including the class path. */
  readonly options: readonly string[];
}

/** `home` is the JDK's folder. Throws NoJava with the compiler's output if it fails. */
export function compileJar(home: string, { what, files, options }: Compilation, jar: string): void {
  const classes = `${jar}.classes`;
  const args = ["-proc:none", ...options, "-d", classes, ...files];
  runTool(join(home, "bin", "javac"), args, `to compile ${what}`);
  packClasses(home, classes, jar);
  rmSync(classes, { recursive: true });
}

/** Creates an uncompressed jar, because it is read at every start. */
export function packClasses(home: string, folder: string, jar: string): void {
  runTool(join(home, "bin", "jar"), ["c0Mf", jar, "-C", folder, "."], `to pack ${folder}`);
}

/** The paths of the Java files that are directly in a folder, sorted by name. */
export function javaFilesIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith(".java"));
  return names.sort().map((name) => join(folder, name));
}

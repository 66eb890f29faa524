/** Compiles the small C programs in `native` on first use, into the user's cache folder. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { cached } from "./cache.ts";
import { sourceFolder } from "./installation.ts";
import { runTool } from "./run-tool.ts";

const COMMON = ["-O1", "-std=gnu11", "-D_GNU_SOURCE", "-Wall", "-Werror"];
const PROGRAMS = {
  restore: {
    flags: ["-static", "-nostdlib", "-ffreestanding", "-fno-stack-protector", "-no-pie"],
    headers: ["agent/image.h"],
  },
  processes: { flags: ["-shared", "-fPIC"], headers: [] },
  "identity-hashes": { flags: ["-shared", "-fPIC"], headers: [] },
} as const;

/** Returns the path of the compiled file. Throws NoJava if it cannot be compiled. */
export function nativeProgram(name: keyof typeof PROGRAMS): string {
  const { flags, headers } = PROGRAMS[name];
  const source = `native/${name}.c`;
  const texts = [source, ...headers].map((one) => readFileSync(join(sourceFolder(), one), "utf8"));
  const folder = cached("native-programs", [process.arch, ...flags, ...texts], (into) => {
    const files = ["-o", join(into, name), join(sourceFolder(), source)];
    runTool("cc", [...COMMON, ...flags, ...files], `to compile ${source}, once`);
  });
  return join(folder, name);
}

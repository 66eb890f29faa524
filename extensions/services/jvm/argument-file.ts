/** Reads a program from an argument file, like `java @service.args` run in that file's folder. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { Program } from "../../runtime/jvm/program.ts";
import { NoJava } from "../../runtime/jvm/run-tool.ts";

const CLASS_PATH = ["-cp", "-classpath", "--class-path"];
const QUOTED = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/gs;
const WORD_OR_COMMENT = new RegExp(`#[^\\n]*|(?:${QUOTED.source}|[^\\s#])+`, "gs");
const ESCAPES: { readonly [letter: string]: string } = { n: "\n", r: "\r", t: "\t", f: "\f" };

export function programOfArguments(file: string): Program {
  const commandLine = wordsOf(readFileSync(file, "utf8"));
  const at = commandLine.findIndex((word) => CLASS_PATH.includes(word)) + 1;
  if (at === 0 || commandLine.slice(at + 1).every((word) => word.startsWith("-"))) {
    throw new NoJava(
      `${file}: expected a class path and a main class, such as -cp classes:lib/* orders.Service`,
    );
  }
  // Make the paths absolute, because the JVM runs in another folder.
  const classPath = (commandLine[at] as string).split(":").flatMap((entry) => {
    const path = resolve(dirname(file), entry);
    const place = basename(path) === "*" ? dirname(path) : path;
    if (!existsSync(place))
      throw new NoJava(`${file}: the class path entry ${entry} does not exist`);
    return place === path ? [path] : jarsIn(place);
  });
  return { commandLine: commandLine.with(at, classPath.join(":")), classPath };
}

function wordsOf(text: string): string[] {
  const unquoted = (quoted: string) =>
    quoted.slice(1, -1).replace(/\\(?:\r?\n\s*|(.))/g, (_, one = "") => ESCAPES[one] ?? one);
  return (text.match(WORD_OR_COMMENT) ?? [])
    .filter((word) => !word.startsWith("#"))
    .map((word) => word.replace(QUOTED, unquoted))
    .flatMap((word) => word.split(/(?<=^--class-path)=/));
}

/** Sorted, because Java would expand the wildcard in file system order. */
function jarsIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => /\.jar$/i.test(name));
  return names.sort().map((name) => join(folder, name));
}

/** Gives the paths on a command line the one form that results, stored files and the audit's readers use. */
import type { Command } from "commander";
import { followLatest } from "../campaign/files/latest.ts";
import { withSlashes } from "../campaign/files/paths.ts";

/** The options whose value can be a path. A backslash in any other, such as a seed, separates no folders. */
const TAKES_PATH = /[<[](file|folder|journal|classes|other)[>\]]|^--(variant|scenario|clients) /;
/** Their arguments are faults, or belong to another tool. */
const WITHOUT_PATHS = ["fault", "kafka"];

export function withPlainPaths(argv: readonly string[], program: Command, cwd: string): string[] {
  const name = argv.find((word) => !word.startsWith("-")) ?? "";
  const command = program.commands.find((other) => other.name() === name);
  if (command === undefined || WITHOUT_PATHS.includes(name)) return [...argv];
  return argv.map((word, i) => {
    const [prefix = "", flag = argv[i - 1]] = /^(--[\w-]+)=/.exec(word) ?? [];
    const option = command.options.find(({ long }) => long === flag);
    const isValue = option !== undefined && (option.required || option.optional);
    if (isValue && !TAKES_PATH.test(option.flags)) return word;
    return prefix + followLatest(withSlashes(word.slice(prefix.length)), cwd);
  });
}

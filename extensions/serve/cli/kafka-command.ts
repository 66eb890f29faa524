/**
 * `trial kafka`: runs one of Kafka's command-line tools, or installs wrapper scripts for all of
 * them.
 */
import { chmodSync, existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { closest } from "fastest-levenshtein";
import { writeOutput } from "../../../src/campaign/files/output-file.ts";
import { NEW_FILE } from "../../../src/campaign/files/output-kinds.ts";
import { shellWord } from "../../../src/campaign/shell-word.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { type Terminal, TOOLS } from "../tools/index.ts";

export async function kafkaCommandLine(args: readonly string[], io: Io): Promise<ExitCode> {
  const [name = "--help", ...words] = args;
  if (name === "--help" || name === "-h") {
    io.out(help());
    return ExitCode.HELD;
  }
  if (name === "install") return install(words, io);
  // Also accept Kafka's full script names.
  const short = name.replace(/^kafka-/, "").replace(/\.sh$/, "");
  const found = TOOLS.find((tool) => tool.name === short);
  if (found === undefined) {
    const names = TOOLS.map((tool) => tool.name);
    throw new UsageError(`no tool "${name}"; did you mean ${closest(short, names)}?`);
  }
  // Like the originals, the tools exit with 0 or 1.
  return (await found.run(words, terminalOf(io))) === 0 ? ExitCode.HELD : ExitCode.VIOLATED;
}

function help(): string {
  const lines = TOOLS.map(({ name, description }) => `  ${name.padEnd(22)} ${description}`);
  return `Usage: trial kafka <tool> --bootstrap-server <host:port> ...

Flags and output are those of Kafka's own tools; --help behind a tool has them.

${lines.join("\n")}
  ${"install <folder>".padEnd(22)} puts them there under Kafka's names, for your PATH

Examples:
  trial kafka topics --bootstrap-server localhost:9092 --describe
  trial kafka consumer-groups --bootstrap-server localhost:9092 --describe --all-groups
`;
}

function terminalOf(io: Io): Terminal {
  return {
    out: io.data ?? io.out,
    err: io.err,
    lines: () => createInterface({ input: process.stdin, crlfDelay: Number.POSITIVE_INFINITY }),
    prompts: process.stdin.isTTY === true,
    cwd: io.cwd,
    onInterrupt: io.onInterrupt,
  };
}

/** Writes a wrapper script for each tool. Existing files are never overwritten. */
function install([folder]: readonly string[], { cwd, out }: Io): ExitCode {
  if (folder === undefined) throw new UsageError("expected a folder: trial kafka install ~/bin");
  const target = resolve(cwd, folder);
  const program = process.argv[1] ?? "trial";
  const isWindows = process.platform === "win32";
  const names = TOOLS.flatMap(({ name }) =>
    isWindows ? `kafka-${name}.bat` : [`kafka-${name}`, `kafka-${name}.sh`],
  );
  const taken = names.find((name) => existsSync(join(target, name)));
  if (taken !== undefined) throw new UsageError(`${join(target, taken)} already exists`);
  for (const name of names) {
    const words = [process.execPath, program, "kafka", name.replace(/\.bat$/, "")];
    const command = words.map(shellWord).join(" ");
    const script = isWindows ? `@${command} %*\r\n` : `#!/bin/sh\nexec ${command} "$@"\n`;
    writeOutput(join(target, name), script, NEW_FILE);
    chmodSync(join(target, name), 0o755);
  }
  out(`installed ${names.length} scripts in ${target}\n`);
  return ExitCode.HELD;
}

/** docs/reference/commands.md, generated from the program that parses the command line. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Argument, Command, Option } from "commander";
import { COMMAND_EXTENSIONS } from "../../entries/command-extensions.ts";
import { TOOLS } from "../../extensions/serve/tools/index.ts";
import { buildProgram } from "../../src/cli/cli.ts";
import type { Io } from "../../src/cli/io.ts";
import type { TrialCommand } from "../../src/cli/program.ts";
import { FAIL_ON_FORMS } from "../../src/trial/failure/conditions.ts";
import { code, fenced, link, type Page, pageText, sentence, table } from "./markdown.ts";

const INTRODUCTION = `Run a command as \`npx --no -- trial COMMAND\`, and add \`--help\` to see its flags in the terminal, or run \`npx --no -- trial help COMMAND\`. An argument in angle brackets is required,
one in square brackets is optional, and \`...\` means that you can give several. [Reading a result](results.md) explains the exit codes, and the
[glossary](glossary.md) defines terms such as trial, seed and variant. Other pages say more about the flags that many commands share:
[\`--set\` and \`--config\`](scenarios.md#your-own-settings), [\`--fail-on\`](scenarios.md#the-expected-result), [\`--kafka\` and \`--mode\`](kafka-versions.md), [\`--real\`](real-kafka.md),
and [\`--clients\`](client-libraries.md).`;

export function commandsPage(): Page {
  const program = buildProgram({ extensions: COMMAND_EXTENSIONS } as Io, () => {});
  const { commands } = program;
  const groups = [...new Set(commands.map((command) => command.helpGroup()))];
  const text = pageText("Commands", [
    INTRODUCTION,
    table(
      ["Command", "Purpose"],
      commands.map((command) => [link(`trial ${command.name()}`), sentence(command.summary())]),
    ),
    "## Flags of every command",
    flagTable(program),
    ...groups.flatMap((group) => [
      `## ${group.replace(/:$/, "")}`,
      ...commands.filter((command) => command.helpGroup() === group).flatMap(entryOf),
    ]),
  ]);
  return { text, undescribed: [program, ...commands].flatMap(undescribedIn) };
}

function undescribedIn(command: Command): string[] {
  const parts = [...command.registeredArguments, ...command.options];
  const hasDetails = command.parent === null || (command as TrialCommand).details !== undefined;
  return [
    ...(hasDetails ? [] : [command.name()]),
    ...parts.filter((part) => !part.description).map((part) => `${command.name()} ${part.name()}`),
  ];
}

function entryOf(command: Command): string[] {
  const name = `trial ${command.name()}`;
  const page = (command as TrialCommand).details?.page;
  const details = withCode(command.description());
  const usage = [name, ...command.registeredArguments.map(usageOf)].join(" ");
  return [
    `### ${code(name)}`,
    fenced("text", command.options.length === 0 ? usage : `${usage} [flags]`),
    page === undefined ? details : `${details} See [${titleOf(page)}](${page}).`,
    table(
      ["Argument", "Description"],
      command.registeredArguments.map((one) => [code(usageOf(one)), prose(one.description)]),
    ),
    flagTable(command),
    command.name() === "kafka" ? toolTable() : "",
    "Examples:",
    fenced("text", examplesOf(command)),
  ];
}

function toolTable(): string {
  const rows = TOOLS.map(({ name, description }) => [code(name), prose(description)]);
  return table(["Tool", "Purpose"], rows);
}

function titleOf(page: string): string {
  const text = readFileSync(join(import.meta.dirname, "../../docs/reference", page), "utf8");
  return /^# (.*)/.exec(text)?.[1] ?? page;
}

function usageOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

function flagTable({ options }: Command): string {
  return table(
    ["Flag", "Description", "Default"],
    options.filter(({ hidden }) => !hidden).map(rowOf),
  );
}

/** A help text states a default that depends on something else as "(default: ...)". */
function rowOf(option: Option): string[] {
  const [, help = option.description, stated] =
    /^(.*) \(default: ([^)]*)\)$/.exec(option.description) ?? [];
  const isRepeated = Array.isArray(option.defaultValue);
  const text = prose(help.replace("; may be repeated", ""));
  return [
    code(option.flags),
    isRepeated ? `${text} You can repeat this flag.` : text,
    stated === undefined ? defaultOf(option) : sentence(withCode(stated)).slice(0, -1),
  ];
}

function defaultOf({ mandatory, defaultValue, defaultValueDescription }: Option): string {
  if (mandatory) return "Required";
  if (defaultValueDescription === "none") return "";
  const value: unknown = defaultValueDescription ?? defaultValue;
  return typeof value === "string" ? code(value) : "";
}

function prose(help: string): string {
  return sentence(withCode(help).replace(FAIL_ON_FORMS, FAIL_ON_FORMS.replace(/[^, ]+/g, code)));
}

/** Marks the flags and placeholders in a help text as code. */
function withCode(help: string): string {
  return help.replace(/(?<![\w`])(--[a-z-]+|<[a-z-]+>|\*\.edn|jepsen\*)/g, "`$1`");
}

/** Commander keeps the examples only as text that it prints before the help. */
function examplesOf(command: Command): string {
  let help = "";
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
  });
  command.outputHelp();
  return (/^Examples:\n(.*?)\n\n/s.exec(help)?.[1] ?? "").replace(/^ {2}/gm, "");
}

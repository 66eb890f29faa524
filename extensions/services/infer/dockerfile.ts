/** Reads the command that a Dockerfile's image starts with. */
import { posix } from "node:path";
import { DockerfileParser, From, type Instruction, JSONInstruction } from "dockerfile-ast";
import { jsonOf } from "../../../src/util/or-else.ts";
import { splitCommand } from "../secrets/compose-command.ts";
import type { ProjectFiles } from "./project-files.ts";

const SEPARATOR = /^&&$|;$/;

const isScript = ([shell = "", flag]: readonly string[]): boolean =>
  /(^|\/)(ba)?sh$/.test(shell) && flag === "-c";

function wordsOf(instruction: string): string[] {
  const listed = jsonOf(instruction);
  return withoutShell(Array.isArray(listed) ? listed.map(String) : ["sh", "-c", instruction]);
}

function withoutShell(words: string[]): string[] {
  const script = words[2] ?? "";
  const isSimple = isScript(words) && /^[\w\s./:=,-]+$/.test(script);
  return isSimple
    ? script
        .trim()
        .replace(/^exec /, "")
        .split(/\s+/)
    : words;
}

/** What a Compose service says about its image's start. */
interface Overrides {
  readonly target?: string;
  readonly entrypoint?: string[] | undefined;
  readonly command?: string[] | undefined;
}

/** In a shell's script such as `migrate && serve`, the last command is the one that keeps running. */
export function lastCommand(words: readonly string[]): readonly string[] {
  if (!isScript(words)) return words;
  const all = splitCommand(words[2] ?? "");
  const last = all.slice(all.findLastIndex((word) => SEPARATOR.test(word)) + 1);
  // Only a shell could expand or redirect the rest.
  const end = last.findIndex((word) => /[$|<>&]/.test(word));
  return end < 0 ? last : last.slice(0, end - Number(last[end - 1]?.startsWith("-") === true));
}

/** The commands of such a script before its last one. */
export function earlierCommands(words: readonly string[]): string[][] {
  const commands: string[][] = [[]];
  for (const word of isScript(words) ? splitCommand(words[2] ?? "") : []) {
    if (!["&&", ";"].includes(word)) commands.at(-1)?.push(word.replace(/;$/, ""));
    if (SEPARATOR.test(word)) commands.push([]);
  }
  return commands.slice(0, -1);
}

/** A file or folder of the project, and its path in the container. */
export interface Copy {
  readonly source: string;
  readonly target: string;
}

function pathsOf(instruction: Instruction): string[] {
  const text = instruction
    .getArguments()
    .map((argument) => argument.getValue())
    .join(" ");
  // The library's getJSONStrings() drops the spaces in a path.
  const listed = jsonOf(text);
  return Array.isArray(listed) ? listed.map(String) : splitCommand(text);
}

/** A target may name the copy or its folder, so each source is listed both ways. */
function filesOf(stage: readonly Instruction[]): { workdir: string; copies: Copy[] } {
  let workdir = "/";
  const copies: Copy[] = [];
  for (const instruction of stage) {
    const keyword = instruction.getKeyword();
    if (keyword === "WORKDIR") workdir = posix.resolve(workdir, pathsOf(instruction).join(" "));
    if (!(instruction instanceof JSONInstruction) || !["COPY", "ADD"].includes(keyword)) continue;
    if (instruction.getFlags().some((flag) => flag.getName() === "from")) continue;
    const sources = pathsOf(instruction);
    const target = posix.resolve(workdir, sources.pop() ?? "");
    for (const source of sources)
      copies.push(
        { source, target: posix.join(target, posix.basename(source)) },
        { source, target },
      );
  }
  return { workdir, copies };
}

/** The instructions of the named or last stage, after those of the stages that it is built on. */
function stageOf(all: readonly Instruction[], name: string | undefined): Instruction[] {
  const start = all.findLastIndex(
    (one) => one instanceof From && (!name || one.getBuildStage() === name),
  );
  const from = all[start];
  if (!(from instanceof From)) return [];
  const end = all.findIndex((one, i) => i > start && one instanceof From);
  const own = all.slice(start, end < 0 ? undefined : end);
  return [...stageOf(all.slice(0, start), from.getImage() ?? "scratch"), ...own];
}

/** The ENTRYPOINT and CMD of the last stage. Empty if the folder has no Dockerfile, or that has neither. */
export function dockerCommand(files: ProjectFiles, folder: string): string[] {
  return imageOf(files.text(posix.join(folder, "Dockerfile"))).command;
}

/** Returns the image that a Dockerfile builds on, and the command that its container starts with. */
export function imageOf(
  dockerfile: string,
  { target, entrypoint, command }: Overrides = {},
): { readonly base: string; readonly command: string[]; readonly copies: Copy[] } {
  const stage = stageOf(DockerfileParser.parse(dockerfile).getInstructions(), target);
  const { workdir, copies } = filesOf(stage);
  // The folder stands in for the image's working directory.
  const inFolder = (word: string): string =>
    word.startsWith(`${workdir}/`) ? word.replace(`${workdir}`, ".") : word;
  const last = (keyword: string): string[] => {
    const text = stage.findLast((one) => one.getKeyword() === keyword)?.getArgumentsContent();
    return text ? wordsOf(text) : [];
  };
  // Another entry point also discards the image's command.
  const words = [
    ...(entrypoint ?? last("ENTRYPOINT")),
    ...(command ?? (entrypoint ? [] : last("CMD"))),
  ];
  return {
    base: stage.find((one) => one instanceof From)?.getImage() ?? "",
    command: withoutShell(words).map(inFolder),
    copies,
  };
}

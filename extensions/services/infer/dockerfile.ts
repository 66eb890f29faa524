/** Reads the command that a Dockerfile's image starts with. */
import { posix } from "node:path";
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

/** A target may name the copy or its folder, so each source is listed both ways. */
function copiesIn(stage: string): Copy[] {
  let workdir = "/";
  return [...stage.matchAll(/^(WORKDIR|COPY|ADD) +(?!.*--from=)(?:--\S+ +)*(.+)/gim)].flatMap(
    ([, instruction = "", text = ""]) => {
      const listed = jsonOf(text);
      const paths = Array.isArray(listed) ? listed.map(String) : splitCommand(text);
      const target = posix.resolve(workdir, paths.pop() ?? "");
      if (instruction.toUpperCase() === "WORKDIR") workdir = target;
      return paths.flatMap((source) => [
        { source, target: posix.join(target, posix.basename(source)) },
        { source, target },
      ]);
    },
  );
}

/** The text of the named or last stage, after that of the stages that it is built on. */
function stageOf(stages: readonly string[], name: string | undefined): string {
  const index = stages.findLastIndex((text) => !name || /^.* AS +(\S+)/i.exec(text)?.[1] === name);
  const stage = stages[index];
  return stage === undefined ? "" : stageOf(stages.slice(0, index), stage.split(/\s/)[0]) + stage;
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
  const stage = stageOf(dockerfile.replaceAll("\\\n", " ").split(/^FROM +(?:--\S+ +)*/im), target);
  const workdir = [...stage.matchAll(/^WORKDIR +(\/\S*[^\s/])/gim)].at(-1)?.[1];
  // The folder stands in for the image's working directory.
  const inFolder = (word: string): string =>
    word.startsWith(`${workdir}/`) ? word.replace(`${workdir}`, ".") : word;
  const last = (form: RegExp): string[] => {
    const instruction = [...stage.matchAll(form)].at(-1)?.[1];
    return instruction === undefined ? [] : wordsOf(instruction.trim());
  };
  // Another entry point also discards the image's command.
  const words = [
    ...(entrypoint ?? last(/^ENTRYPOINT +(.+)/gim)),
    ...(command ?? (entrypoint ? [] : last(/^CMD +(.+)/gim))),
  ];
  return {
    base: stage.split(/\s/)[0] ?? "",
    command: withoutShell(words).map(inFolder),
    copies: copiesIn(stage),
  };
}

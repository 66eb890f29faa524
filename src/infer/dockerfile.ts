/** Reads the command that a Dockerfile's image starts with. */
import { posix } from "node:path";
import { jsonOf } from "../util/or-else.ts";
import type { ProjectFiles } from "./project-files.ts";

function wordsOf(instruction: string): string[] {
  const listed = jsonOf(instruction);
  const words = Array.isArray(listed) ? listed.map(String) : ["sh", "-c", instruction];
  const [shell = "", flag, script = ""] = words;
  const isSimple = /(^|\/)(ba)?sh$/.test(shell) && flag === "-c" && /^[\w\s./:=,-]+$/.test(script);
  return isSimple
    ? script
        .trim()
        .replace(/^exec /, "")
        .split(/\s+/)
    : words;
}

/** The ENTRYPOINT and CMD of the last stage. Empty if the folder has no Dockerfile, or that has neither. */
export function dockerCommand(files: ProjectFiles, folder: string): string[] {
  const text = files.text(posix.join(folder, "Dockerfile")).replaceAll("\\\n", " ");
  const stage = text.split(/^FROM /im).at(-1) ?? "";
  const workdir = [...stage.matchAll(/^WORKDIR +(\/\S*[^\s/])/gim)].at(-1)?.[1];
  // The folder stands in for the image's working directory.
  const inFolder = (word: string): string =>
    word.startsWith(`${workdir}/`) ? word.replace(`${workdir}`, ".") : word;
  return [/^ENTRYPOINT +(.+)/gim, /^CMD +(.+)/gim].flatMap((form) => {
    const instruction = [...stage.matchAll(form)].at(-1)?.[1];
    return instruction === undefined ? [] : wordsOf(instruction.trim()).map(inFolder);
  });
}

/**
 * What the programs of a trial depended on: the files of the host that they opened, looked for or listed, and
 * the PATH. A failure file records a digest of each, so that a replay can say which have changed.
 */

import { createHash } from "node:crypto";
import {
  closeSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { cpus } from "node:os";
import { isAbsolute, relative, resolve } from "node:path";
import type { Dependencies } from "../../../src/trial/applications/records.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { isHostPart } from "../../runtime/host-parts.ts";
import type { FileUse } from "../../runtime/native/machine.ts";
import { MISSING } from "../host/dependencies.ts";
import { hostPath } from "./command.ts";

export type UsedFiles = { readonly [use in FileUse]: Set<string> };

/** Programs do not see these in a listing. */
const HIDDEN = ["store", "__pycache__"];
const PATH = "the PATH";

/** What is not a file. Libraries choose their code by the CPU's features. */
const SETTINGS = new Map<string, () => string>([
  [PATH, hostPath],
  ["the CPU model", () => cpus()[0]?.model ?? ""],
]);

const digests = new Map<string, string>();
const shorten = (hash: ReturnType<typeof createHash>): string => hash.digest("hex").slice(0, 12);

/** Changes whenever the file does. It is much cheaper than a digest. */
export function versionOf(path: string): string {
  const status = statSync(path, { throwIfNoEntry: false });
  return status?.isFile() ? `${status.size} ${status.mtimeMs} ${status.ctimeMs}` : MISSING;
}

function readDigest(path: string): string {
  const [hash, chunk, fd] = [
    createHash("sha256"),
    Buffer.allocUnsafe(1 << 20),
    openSync(path, "r"),
  ];
  for (let length = readSync(fd, chunk); length > 0; length = readSync(fd, chunk))
    hash.update(chunk.subarray(0, length));
  closeSync(fd);
  return shorten(hash);
}

export function digestOfFile(path: string): string {
  const key = `${path} ${versionOf(path)}`;
  if (!digests.has(key)) digests.set(key, readDigest(path));
  return digests.get(key) as string;
}

export const digestOfText = (text: string): string => shorten(createHash("sha256").update(text));

/** Each describes as much of a file as a program learns from that use. The prefixes identify the use. */
const DESCRIPTIONS: { readonly [use in FileUse]: (path: string) => string } = {
  opened: digestOfFile,
  examined: (path) => {
    const status = lstatSync(path);
    if (status.isSymbolicLink()) return `examined link ${digestOfText(readlinkSync(path))}`;
    if (status.isDirectory()) return "examined folder";
    return status.isFile() ? `examined ${status.size} ${status.mode & 0o100 ? "x" : "-"}` : MISSING;
  },
  dated: (path) => `dated ${lstatSync(path).mtimeMs} ${lstatSync(path).size}`,
  listed: (path) => {
    const names = readdirSync(path).filter((name) => !HIDDEN.includes(name));
    return `listed ${digestOfText(names.sort().join("/"))}`;
  },
};

function describe(name: string, folder: string, use: FileUse): string {
  const setting = SETTINGS.get(name);
  if (setting !== undefined) return digestOfText(setting());
  return orElse(() => DESCRIPTIONS[use](resolve(folder, name)), MISSING);
}

function useOf(description: string): FileUse {
  if (description === MISSING) return "examined";
  return (
    (["examined", "dated", "listed"] as const).find((use) => description.startsWith(use)) ??
    "opened"
  );
}

/** Files that move with the project are named relative to `folder`, so that the project may be moved. */
export function dependenciesOf(
  { used, usedPath }: { readonly used: UsedFiles; readonly usedPath: boolean },
  folder: string | null,
): Dependencies {
  const real = orElse(() => realpathSync(folder ?? "."), resolve(folder ?? "."));
  const uses = new Map<string, FileUse>();
  // A later use reveals more, and replaces an earlier one.
  for (const use of ["examined", "dated", "listed", "opened"] as const) {
    for (const path of used[use]) {
      const inside = relative(real, resolve(path));
      const isAbove = inside.split("/").every((name) => name === "..");
      if (!isAbove) uses.set(isAbsolute(path) ? path : inside || ".", use);
    }
  }
  const settings = [...SETTINGS.keys()].filter((name) => usedPath || name !== PATH);
  const names = [...settings, ...[...uses.keys()].sort()];
  return Object.fromEntries(
    names.map((name) => [name, describe(name, real, uses.get(name) ?? "opened")]),
  );
}

/**
 * Names the files and settings that have changed since the recording. Folders gain unrelated files all the
 * time, and an interpreter may be installed elsewhere, so these are named only if the replay `differs`.
 */
export function changedDependencies(
  recorded: Dependencies,
  folder: string,
  differs = false,
): string[] {
  const changed = Object.entries(recorded).flatMap(([name, description]) => {
    if (isHostPart(name)) return [];
    const use = useOf(description);
    const present = describe(name, folder, use);
    if (present === description) return [];
    if (present === MISSING) return differs || !isAbsolute(name) ? `${name} (missing)` : [];
    if (use === "listed") return differs ? `the names in ${name}/` : [];
    return description === MISSING ? `${name} (new)` : name;
  });
  // The project's own files are the likeliest cause.
  const rank = (name: string): number =>
    SETTINGS.has(name) || name.endsWith("/") ? 2 : Number(isAbsolute(name));
  return changed.sort((a, b) => rank(a) - rank(b));
}

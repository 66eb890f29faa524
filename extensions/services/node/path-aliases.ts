/** Resolves a TypeScript project's path aliases: `paths` and `baseUrl` in its `tsconfig.json`. */
import { dirname, join, resolve } from "node:path";
import { ofNearestConfig, readConfig } from "./typescript.ts";

interface Aliases {
  /** The folder that the targets are relative to. */
  readonly folder: string;
  readonly paths: { readonly [pattern: string]: readonly string[] };
  /** True if other non-relative names are also resolved from that folder. */
  readonly isBase: boolean;
}

/** Returns the candidate paths for an import, without file extensions. */
export function aliased(from: string, name: string): string[] {
  const aliases = aliasesAt(dirname(from));
  if (aliases === null) return [];
  const { folder, paths, isBase } = aliases;
  const places = Object.entries(paths).flatMap(([pattern, targets]) => {
    const [begin = "", end] = pattern.split("*");
    if (end === undefined) return name === pattern ? targets : [];
    if (!name.startsWith(begin) || !name.endsWith(end)) return [];
    const middle = name.slice(begin.length, name.length - end.length);
    return targets.map((target) => target.replace("*", middle));
  });
  return [...places, ...(isBase ? [name] : [])].map((place) => join(folder, place));
}

const aliasesAt = ofNearestConfig(aliasesOf);

function aliasesOf(file: string): Aliases | null {
  const { own, parents } = readConfig(file);
  const { baseUrl, paths } = own;
  if (baseUrl !== undefined || paths !== undefined) {
    const folder = resolve(dirname(file), baseUrl ?? ".");
    return { folder, paths: paths ?? {}, isBase: baseUrl !== undefined };
  }
  for (const parent of parents) {
    const aliases = aliasesOf(parent);
    if (aliases !== null) return aliases;
  }
  return null;
}

/** Resolves a TypeScript project's path aliases: `paths` and `baseUrl` in its `tsconfig.json`. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { runInNewContext } from "node:vm";

interface Aliases {
  /** The folder that the targets are relative to. */
  readonly folder: string;
  readonly paths: { readonly [pattern: string]: readonly string[] };
  /** True if other non-relative names are also resolved from that folder. */
  readonly isBase: boolean;
}

interface Settings {
  readonly extends?: string | readonly string[];
  readonly compilerOptions?: { readonly baseUrl?: string; readonly paths?: Aliases["paths"] };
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

const known = new Map<string, Aliases | null>();

/** Returns the aliases from the nearest `tsconfig.json`. */
function aliasesAt(folder: string): Aliases | null {
  let aliases = known.get(folder);
  if (aliases === undefined) {
    const file = join(folder, "tsconfig.json");
    const above = dirname(folder);
    if (existsSync(file)) aliases = aliasesOf(file);
    else aliases = above === folder ? null : aliasesAt(above);
    known.set(folder, aliases);
  }
  return aliases;
}

function aliasesOf(file: string): Aliases | null {
  if (!existsSync(file)) return null;
  // Evaluate it as an expression, because it may have comments and trailing commas.
  const settings = runInNewContext(`(${readFileSync(file, "utf8")}\n)`) as Settings;
  const { baseUrl, paths } = settings.compilerOptions ?? {};
  if (baseUrl !== undefined || paths !== undefined) {
    const folder = resolve(dirname(file), baseUrl ?? ".");
    return { folder, paths: paths ?? {}, isBase: baseUrl !== undefined };
  }
  const parents = [settings.extends ?? []].flat().filter((one) => one.startsWith("."));
  for (const parent of parents) {
    const aliases = aliasesOf(resolve(dirname(file), parent.replace(/(\.json)?$/, ".json")));
    if (aliases !== null) return aliases;
  }
  return null;
}

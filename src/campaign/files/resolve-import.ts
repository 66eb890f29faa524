/** Finds the file that an import in a user's module means, as tsx and Vitest do. */
import * as fs from "node:fs";
import * as nodeModule from "node:module";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import type * as EnhancedResolve from "enhanced-resolve";
import { orElse } from "../../util/or-else.ts";
import { foldersAbove } from "./paths.ts";
import { decodeText } from "./text-file.ts";

const TYPESCRIPT = /\.([cm]?ts|tsx)$/;

export interface Importer {
  readonly path: string;
  /** Selects among a package's entries. */
  readonly condition: "import" | "require";
}

/** Returns the user's own file, or a name that Node can load: a built-in module, or a package's JavaScript. */
export function resolveImport(
  name: string,
  importer: Importer,
): { own: string } | { ofNode: string } {
  if (nodeModule.isBuiltin(name)) return { ofNode: name };
  if (name.startsWith("file:")) return resolveImport(fileURLToPath(name), importer);
  const isPath = name.startsWith(".") || isAbsolute(name);
  const projects = (isPath ? [] : foldersAbove(fs.realpathSync(importer.path)))
    .map((folder) => join(folder, "tsconfig.json"))
    .filter((file) => fs.existsSync(file));
  const file = [...projects, false as const]
    .map((project) => find(name, importer, project))
    .find((found) => found !== null);
  if (isPath && file === undefined) throw new Error(`cannot find ${name}`);
  if (file === undefined) return { ofNode: name };
  if (file.endsWith(".node")) return { ofNode: file };
  if (isPath || TYPESCRIPT.test(file)) return { own: file };
  const required = orElse(() => nodeModule.createRequire(importer.path).resolve(name), null);
  // A package that is linked from a workspace lies outside of node_modules.
  const isOfPackage = /[/\\]node_modules[/\\]/.test(file) || (required === file && name[0] !== "#");
  return isOfPackage ? { ofNode: file } : { own: file };
}

/** True if the import has only a `.d.ts` file. */
export function isOnlyTypes(name: string, importer: Importer): boolean {
  const exists = (path: string): boolean => find(path, importer, false) !== null;
  return name.startsWith(".") && !exists(name) && exists(`${name.replace(/\.js$/, "")}.d.ts`);
}

/** Follows Node's rule: the extension, or else the nearest `package.json`. */
export function isEsModule(path: string): boolean {
  if (/\.[cm][jt]s$/.test(path)) return /\.m.s$/.test(path);
  const manifest = foldersAbove(path)
    .map((folder) => join(folder, "package.json"))
    .find((file) => fs.existsSync(file));
  if (manifest === undefined) return false;
  return orElse(
    () => JSON.parse(decodeText(fs.readFileSync(manifest), manifest)).type === "module",
    false,
  );
}

function find(
  name: string,
  { path, condition }: Importer,
  tsconfig: string | false,
): string | null {
  const { create } = nodeModule.createRequire(import.meta.url)(
    "enhanced-resolve",
  ) as typeof EnhancedResolve;
  const readFileSync = (file: string): Buffer =>
    Buffer.from(decodeText(fs.readFileSync(file), file));
  const resolve = create.sync({
    // The default caches files that may change while a command runs, and rejects a byte order mark.
    fileSystem: { ...fs, readFileSync } as unknown as EnhancedResolve.FileSystem,
    conditionNames: ["node", condition],
    extensions: [".ts", ".js", ".mts", ".mjs", ".cts", ".cjs", ".tsx", ".json", ".jsx"],
    extensionAlias: {
      ".js": [".js", ".ts", ".tsx"],
      ".mjs": [".mjs", ".mts"],
      ".cjs": [".cjs", ".cts"],
    },
    tsconfig,
  });
  // Without a slash, `.` could also mean a file that is named like the folder.
  const request = name.replace(/(^|\/)\.\.?$/, "$&/");
  const found = orElse(() => resolve(dirname(fs.realpathSync(path)), request), false);
  // The result keeps a query or a fragment, and so escapes the `#` in a file's name.
  return found === false ? null : found.replace(/(?<!\0)[?#].*/, "").replaceAll("\0", "");
}

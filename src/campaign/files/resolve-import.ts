/** Finds the file that an import in a user's module means, as tsx and Vitest do. */
import * as fs from "node:fs";
import * as nodeModule from "node:module";
import { dirname, isAbsolute, join } from "node:path";
import type * as EnhancedResolve from "enhanced-resolve";
import { orElse } from "../../util/or-else.ts";
import { foldersAbove } from "./paths.ts";

const TYPESCRIPT = /\.([cm]?ts|tsx)$/;

/** Returns the user's own file, or a name that Node can load: a built-in module, or a package's JavaScript. */
export function resolveImport(
  name: string,
  importer: string,
): { own: string } | { ofNode: string } {
  if (nodeModule.isBuiltin(name)) return { ofNode: name };
  const isPath = name.startsWith(".") || isAbsolute(name);
  const file = find(name, importer, isPath);
  if (isPath && file === null) throw new Error(`cannot find ${name}`);
  if (file === null) return { ofNode: name };
  if (isPath || TYPESCRIPT.test(file)) return { own: file };
  const required = orElse(() => nodeModule.createRequire(importer).resolve(name), null);
  // A package that can only be imported has no entry for `require`.
  if (/[/\\]node_modules[/\\]/.test(file)) return { ofNode: required ?? file };
  return required === file && !name.startsWith("#") ? { ofNode: file } : { own: file };
}

function find(name: string, importer: string, isPath: boolean): string | null {
  const { create } = nodeModule.createRequire(import.meta.url)(
    "enhanced-resolve",
  ) as typeof EnhancedResolve;
  const project = foldersAbove(importer)
    .map((folder) => join(folder, "tsconfig.json"))
    .find((file) => !isPath && fs.existsSync(file));
  const resolve = create.sync({
    // The default caches what it has seen, and files change while a command watches them.
    fileSystem: fs as unknown as EnhancedResolve.FileSystem,
    conditionNames: ["node", "import", "require"],
    extensions: [".ts", ".js", ".mts", ".mjs", ".cts", ".cjs", ".tsx", ".json"],
    extensionAlias: {
      ".js": [".js", ".ts", ".tsx"],
      ".mjs": [".mjs", ".mts"],
      ".cjs": [".cjs", ".cts"],
    },
    tsconfig: project ?? false,
  });
  return orElse(() => resolve(dirname(importer), name) || null, null);
}

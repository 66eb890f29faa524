/** Runs a JavaScript or TypeScript module with the real `node`, if the runtime in this process lacks something. */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { projectOf } from "../node/application.ts";

const IMPORT = /\b(?:from|import|require)\s*\(?\s*["']([^"']+)["']/g;
const ENDINGS = ["", ".js", ".ts", ".cjs", ".mjs", "/index.js", "/index.ts"];
const TELLING_IMPORT = /^(node:)?(worker_threads|http2|child_process)$|\.node$/;
/** Packages that load add-ons, or that are built on threads or HTTP/2. */
const TELLING_PACKAGES = new Set([
  ...["bindings", "nan", "node-addon-api", "node-gyp-build", "prebuild-install", "@prisma/client"],
  ...["node-pre-gyp", "@mapbox/node-pre-gyp", "piscina", "tinypool", "workerpool"],
  ...["http2-wrapper", "@grpc/grpc-js", "@connectrpc/connect-node"],
]);

const hasTellingName = (name: string): boolean =>
  TELLING_PACKAGES.has(name) || /-linux-(x64|arm64)/.test(name);

type Versions = { readonly [name: string]: string };

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

function packageFolder(name: string, from: string): string | null {
  const folder = join(from, "node_modules", name);
  if (isFile(join(folder, "package.json"))) return realpathSync(folder);
  return dirname(from) === from ? null : packageFolder(name, dirname(from));
}

function isTellingPackage(name: string, from: string, seen: Set<string>): boolean {
  if (hasTellingName(name)) return true;
  const folder = packageFolder(name, from);
  if (folder === null || seen.has(folder)) return false;
  seen.add(folder);
  const manifest: { readonly dependencies?: Versions; readonly optionalDependencies?: Versions } =
    JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  return (
    existsSync(join(folder, "binding.gyp")) ||
    Object.keys(manifest.optionalDependencies ?? {}).some(hasTellingName) ||
    Object.keys(manifest.dependencies ?? {}).some((one) => isTellingPackage(one, folder, seen))
  );
}

/**
 * Reads the module's imports, to spare most projects a run that finds out. False means that nothing points
 * to the real `node`. True proves nothing, because many add-ons are optional.
 */
export function mayNeedRealNode(module: string, seen = new Set<string>()): boolean {
  const places = [module, module.replace(/js$/, "ts")].flatMap((one) =>
    ENDINGS.map((end) => one + end),
  );
  const found = places.find(isFile);
  if (found === undefined || seen.has(resolve(found))) return false;
  const file = resolve(found);
  seen.add(file);
  const text = readFileSync(file, "utf8");
  if (/\bhttp2: true\b/.test(text)) return true;
  return [...text.matchAll(IMPORT)].some(([, name = ""]) => {
    if (TELLING_IMPORT.test(name)) return true;
    if (name.startsWith(".")) return mayNeedRealNode(join(dirname(file), name), seen);
    return isTellingPackage(/^(@[^/]+\/)?[^/]*/.exec(name)?.[0] ?? "", dirname(file), seen);
  });
}

/** Returns the working directory and the command. Null if this `node` cannot run TypeScript. */
export function commandOfModule(module: string): { module: string; command: string[] } | null {
  const project = projectOf(resolve(module));
  const isTyped = /\.[cm]?tsx?$/.test(module);
  const hasTsx = isTyped && packageFolder("tsx", project) !== null;
  if (isTyped && !hasTsx && !(process.features as { typescript?: unknown }).typescript) return null;
  return {
    module: isAbsolute(module) ? project : relative(".", project) || ".",
    command: ["node", ...(hasTsx ? ["--import", "tsx"] : []), relative(project, resolve(module))],
  };
}

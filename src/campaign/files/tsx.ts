/**
 * Compiles a user's file to CommonJS with tsx's `require` hook.
 *
 * The hook is called directly. Through `require`, it fails on Deno, is bypassed on Bun, and cannot find a
 * package that has only an `import` entry.
 */
import {
  accessSync,
  constants,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { compileFunction, runInThisContext } from "node:vm";
import type * as Tsx from "tsx/cjs/api";
import { orElse } from "../../util/or-else.ts";
import { foldersAbove, relativePath } from "./paths.ts";
import { isUtf16 } from "./text-file.ts";

/** Returns code with an inline source map, or the text itself if it is plain CommonJS. */
export function compileWithTsx(path: string, text: string): string {
  // tsx goes by the extension, and takes a question mark for the start of a query.
  if (!/^[^?]*\.([cm]?[jt]s|[jt]sx)$/.test(path)) return compileCopy(path, text);
  // tsx reads only UTF-8.
  if (isUtf16(readFileSync(path))) return compileCopy(path, text, extname(path));
  try {
    const code = runHook(path, path);
    // tsx passes CommonJS on without parsing it.
    compileFunction(code.replace(/^\ufeff?#!/, "//"), [], { filename: path });
    return code;
  } catch (error) {
    // The compatibility promise covers JavaScript files that contain types.
    const code = path.endsWith("js") ? orElse(() => compileCopy(path, text), null) : null;
    if (code === null) throw asSyntaxError(error, path);
    return code;
  }
}

/** Compiles the text as a file with this extension, whatever its own file is called. */
function compileCopy(path: string, text: string, extension = ".ts"): string {
  const folder = mkdtempSync(join(tmpdir(), "trial-module-"));
  try {
    writeFileSync(join(folder, `copy${extension}`), text);
    return runHook(join(folder, `copy${extension}`), path);
  } catch (error) {
    throw asSyntaxError(error, path);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Compiles `file` with the tsconfig.json that is nearest to `origin`, and leaves no hook installed. */
function runHook(file: string, origin: string): string {
  const require = realProcess()
    .getBuiltinModule("node:module")
    .createRequire(import.meta.url);
  const hasCache = orElse(() => accessSync(tmpdir(), constants.W_OK) === undefined, false);
  const load = (): typeof Tsx => withoutWebAssembly(() => require("tsx/cjs/api"));
  const tsx = hasCache ? load() : withVariable("TSX_DISABLE_CACHE", "1", load);
  const register = (tsconfig: string): (() => void) =>
    withVariable("TSX_TSCONFIG_PATH", tsconfig, () => tsx.register());
  const nearest = foldersAbove(origin)
    .map((folder) => join(folder, "tsconfig.json"))
    .find((tsconfig) => existsSync(tsconfig));
  const hooks = Object.getOwnPropertyDescriptors(require.extensions);
  // Any JSON without compiler options keeps tsx from searching the working directory.
  const unregister =
    (nearest && orElse(() => register(nearest), null)) ||
    register(require.resolve("tsx/package.json"));
  try {
    let code = "";
    const receiver = {
      _compile(compiled: string): void {
        code = compiled;
      },
    };
    require.extensions[".js"](receiver as unknown as NodeJS.Module, file);
    return code;
  } finally {
    unregister();
    // tsx also deletes the hooks of a program that runs under tsx or ts-node.
    Object.defineProperties(require.extensions, hooks);
  }
}

/** Jest gives this code imitations of `process` and `node:module`, in which tsx cannot install its hook. */
function realProcess(): NodeJS.Process {
  return runInThisContext("process");
}

/**
 * tsx then uses a lexer in JavaScript. The other one reserves 10 GB of addresses on each thread, and ends the
 * process if `ulimit -v` does not allow that.
 */
function withoutWebAssembly<T>(action: () => T): T {
  const global: object = runInThisContext("globalThis");
  const descriptor = Object.getOwnPropertyDescriptor(global, "WebAssembly");
  Reflect.deleteProperty(global, "WebAssembly");
  try {
    return action();
  } finally {
    if (descriptor !== undefined) Object.defineProperty(global, "WebAssembly", descriptor);
  }
}

function withVariable<T>(name: string, value: string, action: () => T): T {
  const { env } = realProcess();
  const before = env[name];
  env[name] = value;
  try {
    return action();
  } finally {
    if (before === undefined) delete env[name];
    else env[name] = before;
  }
}

/** Reduces esbuild's report to its first error. */
function asSyntaxError(error: unknown, path: string): unknown {
  const [, line, message] = /:(\d+):\d+: ERROR: (.*)/.exec(String(error)) ?? [];
  if (message === undefined) return error;
  const text = message.replace(/^(Top-level await) .*/, "$1 is not supported");
  return syntaxErrorAt(path, Number(line), text);
}

export function syntaxErrorAt(path: string, line: number, message: string): SyntaxError {
  const error = new SyntaxError(`${message} (${relativePath(".", path)}:${line})`);
  error.stack = `SyntaxError: ${message}\n    at ${path}:${line}`;
  return error;
}

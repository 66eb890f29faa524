/** Finds a project's Python programs, from its Dockerfiles and its imports. */
import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import { isInContainer, LINUX_ENVIRONMENT } from "../../runtime/platform.ts";
import { dockerCommand } from "./dockerfile.ts";
import type { ProjectFiles } from "./project-files.ts";
import { NOT_A_SERVICE, nameOfEntry, type RunnableModule } from "./runnable-module.ts";

const MANIFEST = /(^|\/)(requirements[\w-]*\.txt|pyproject\.toml|Pipfile|setup\.py|Dockerfile)$/;
const KAFKA = /^\s*(from|import) +(\w*kafka|faust|quixstreams|faststream)\b/m;
const IMPORT = /^\s*(?:from +([\w.]+) +import +\(?([\w, ]+)|import +([\w.]+))/gm;
const FRAMEWORK = /\b(FastAPI|Starlette|Flask)\(/;
/** The variable that holds a web application, which a factory function may have made. */
const WEB_APPLICATION =
  /^(\w+)(?: *: *\w+)? *= *(?:\w+\.)?(?:FastAPI|Starlette|Flask|\w+_app\w*)\(/m;
/** A main guard, or a statement at the top level that does some work. */
const RUNS = /^(if __name__|while |for |try:|with |asyncio\.run\(|\w+\(.*\)$)/m;
const SERVERS = /^(uvicorn|gunicorn|hypercorn|flask|faust|faststream|fastapi)$/;

/** The nearest virtual environment at or above the folder, or else the system's Python. */
function interpreterOf(files: ProjectFiles, folder: string): string {
  for (let above = folder; ; above = posix.dirname(above)) {
    const found = [...(isInContainer() ? [LINUX_ENVIRONMENT] : []), ".venv", "venv", "env"]
      .map((name) => posix.join(above, name, "bin/python"))
      .find((path) => existsSync(join(files.root, path)));
    if (found !== undefined) return posix.relative(folder, found);
    if (above === ".") return "python3";
  }
}

class Sources {
  readonly #files: ProjectFiles;
  readonly paths: readonly string[];

  constructor(files: ProjectFiles) {
    this.#files = files;
    this.paths = files.matching(/\.py$/);
  }

  /** A name is looked up from the file's folder and from each one above it. `base` is where it was found. */
  #lookUp(path: string): { readonly file: string; readonly base: string | null }[] {
    const names = [...this.#files.text(path).matchAll(IMPORT)].flatMap(([, from, items, plain]) =>
      from === undefined
        ? [plain ?? ""]
        : [from, ...(items ?? "").split(/, */).map((one) => `${from}.${one}`)],
    );
    const parts = path.split("/");
    const bases = parts.map((_, i) => parts.slice(0, parts.length - 1 - i).join("/"));
    return names.flatMap((name) => {
      const candidates = bases.flatMap((base) => {
        const stem = posix.join(base, name.replaceAll(".", "/")).replace(/^\//, "");
        const searched = name.startsWith(".") ? null : base || ".";
        return [`${stem}.py`, `${stem}/__init__.py`].map((file) => ({ file, base: searched }));
      });
      return candidates.find(({ file }) => file !== path && this.paths.includes(file)) ?? [];
    });
  }

  imports(path: string): string[] {
    return this.#lookUp(path).map(({ file }) => file);
  }

  /** The outermost folder in which the file's absolute imports are found, if it has any. */
  importRoot(path: string): string | undefined {
    const bases = this.#lookUp(path).flatMap(({ base }) => base ?? []);
    return bases.sort((a, b) => a.length - b.length)[0];
  }

  usesKafka(entry: string): boolean {
    const seen = new Set([entry]);
    for (const path of seen) for (const next of this.imports(path)) seen.add(next);
    return [...seen].some((path) => KAFKA.test(this.#files.text(path)));
  }
}

/** The arguments for the interpreter, or null if the file is no program. */
function argumentsOf(text: string, path: string, importsFromAbove: boolean): string[] | null {
  const dotted = path.replace(/\.py$/, "").replaceAll("/", ".");
  const [, variable] = WEB_APPLICATION.exec(text) ?? [];
  const framework = variable && FRAMEWORK.exec(text)?.[1];
  const everywhere = ["--host", "0.0.0.0"];
  if (framework === "Flask" && !/\.run\(/.test(text))
    return ["-m", "flask", "--app", `${dotted}:${variable}`, "run", ...everywhere];
  if (framework !== undefined && framework !== "Flask")
    return ["-m", "uvicorn", `${dotted}:${variable}`, ...everywhere];
  if (!RUNS.test(text)) return null;
  const isInPackage =
    path.includes("/") && new RegExp(`^from (\\.|${dotted.split(".")[0]}\\b)`, "m").test(text);
  return isInPackage || importsFromAbove ? ["-m", dotted] : [path];
}

/** The arguments of a container's command, if they start this file. */
function dockerArguments(command: readonly string[], path: string): string[] | null {
  const words = command.filter((word) => word !== "--reload");
  // An entry script, `poetry run` or the like may come first.
  const start = words.findIndex((word) => SERVERS.test(word) || /python[\d.]*$/.test(word));
  const [program = "", ...rest] = words.slice(Math.max(0, start));
  const dotted = path.replace(/\.py$/, "").replaceAll("/", ".");
  if (!rest.some((word) => [path, dotted].includes(word.replace(/^\.\/|:.*/g, "")))) return null;
  if (SERVERS.test(program)) return ["-m", program, ...rest];
  return /python[\d.]*$/.test(program) ? rest : null;
}

/** With `stated`, it returns only the programs that this command could start. */
export function pythonModules(files: ProjectFiles, stated?: readonly string[]): RunnableModule[] {
  const sources = new Sources(files);
  const folders = files.matching(MANIFEST).map((path) => posix.dirname(path));
  const imported = new Set(sources.paths.flatMap((path) => sources.imports(path)));
  return sources.paths.flatMap((entry) => {
    const owners = folders.filter((one) => entry.startsWith(`${one}/`));
    const folder = owners.sort((a, b) => b.length - a.length)[0] ?? ".";
    const path = posix.relative(folder, entry);
    const isCandidate =
      stated === undefined &&
      !imported.has(entry) &&
      !NOT_A_SERVICE.test(path) &&
      !path.endsWith("__init__.py");
    // An image often copies only a folder such as `src`, which then is the root of all imports.
    const root = sources.importRoot(entry) ?? folder;
    const isBelow = folder === "." || root.startsWith(`${folder}/`);
    const isShadowed = files.has(posix.join(folder, posix.relative(root, entry)));
    const base = isBelow && !isShadowed ? root : folder;
    const inBase = posix.relative(base, entry);
    const importsFromAbove = sources.importRoot(entry) === base && inBase.includes("/");
    const started = stated ?? dockerCommand(files, folder);
    const args =
      dockerArguments(started, path) ??
      dockerArguments(started, inBase) ??
      (isCandidate ? argumentsOf(files.text(entry), inBase, importsFromAbove) : null);
    if (args === null) return [];
    const words = args.map((word) => (word.replace(/^\.\//, "") === inBase ? path : word));
    const isByName = base !== folder && args[0] === "-m";
    const command = [interpreterOf(files, folder), ...words];
    return {
      module: entry,
      folder,
      name: nameOfEntry(entry),
      command,
      ...(isByName && { env: { PYTHONPATH: posix.relative(folder, base) } }),
      envFiles: [],
      usesKafka: sources.usesKafka(entry),
      obstacle: null,
    };
  });
}

/** Finds the entry points of a project's npm packages, from their scripts and their imports. */
import { existsSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { jsonOf } from "../../../src/util/or-else.ts";
import { dockerCommand, lastCommand } from "./dockerfile.ts";
import { objectOf, type ProjectFiles } from "./project-files.ts";
import { NOT_A_SERVICE, nameOfEntry, type RunnableModule } from "./runnable-module.ts";

const SOURCE = /(?<!\.d)\.[cm]?[jt]s$/;
const EXTENSIONS = ["", ".js", ".ts", ".mjs", ".cjs", ".mts", "/index.js", "/index.ts"];
const RUNNER =
  /(?:^|[\s"'&;])(?:node|nodemon|ts-node(?:-dev|-esm)?|tsnd|tsx|bun|babel-node)\s+([^&;|]*)/g;
const IMPORT = /(?:from|require\(|import\(?)\s*["']([^"']+)["']/g;

class Package {
  readonly #files: ProjectFiles;
  readonly folder: string;
  readonly #manifest: ReturnType<typeof objectOf>;
  readonly dependencies: readonly string[];

  constructor(files: ProjectFiles, path: string) {
    this.#files = files;
    this.folder = posix.dirname(path);
    this.#manifest = objectOf(jsonOf(files.text(path)));
    this.dependencies = Object.keys(objectOf(this.#manifest["dependencies"]));
  }

  /** Finds the source of a path, which may name its compiled form. */
  #source(path: string): string | undefined {
    const stem = path.replace(/\.[cm]?js$/, "");
    const compiled = /(^|\/)(dist|build|lib|out)\//;
    const stems = [path, stem, stem.replace(compiled, "$1src/"), stem.replace(compiled, "$1")];
    const paths = stems.flatMap((one) =>
      EXTENSIONS.map((extension) => posix.normalize(one + extension)),
    );
    return paths.find((one) => SOURCE.test(one) && this.#files.has(one));
  }

  #main(): string | undefined {
    return this.#source(posix.join(this.folder, String(this.#manifest["main"] ?? "index.js")));
  }

  /** The files that a script runs. */
  #targets(script: string): string[] {
    const [, app] = /nest start(?: (?!-)(\S+))?/.exec(script) ?? [];
    if (script.includes("nest start")) {
      const main = posix.join(this.folder, app === undefined ? "" : `apps/${app}`, "src/main");
      const all = this.#files.matching(/\/src\/main\.ts$/, posix.join(this.folder, "apps"));
      return [this.#source(main) ?? all].flat();
    }
    return [...`${script} `.replace(/nodemon(?= |$)/, "nodemon ").matchAll(RUNNER)].flatMap(
      ([, rest = ""]) => {
        const words = rest.split(/[\s"']+/).filter((word) => word !== "" && !word.startsWith("-"));
        if (words.length === 0 || words.at(-1) === ".") return this.#main() ?? [];
        return words.flatMap((word) => this.#source(posix.join(this.folder, word)) ?? []).slice(-1);
      },
    );
  }

  /** The file that a command runs, directly or through the package's scripts, and its arguments. */
  started(
    words: readonly string[],
    seen: readonly string[] = [],
  ): Pick<RunnableModule, "module" | "args"> | undefined {
    const at = words.findIndex((word) => /^(npm|yarn|pnpm)$/.test(word));
    const [name = "", ...rest] = words.slice(at + 1).filter((word) => !/^(run|--)$/.test(word));
    const script = objectOf(this.#manifest["scripts"])[name];
    if (at >= 0 && typeof script === "string" && !seen.includes(name))
      return this.started([...lastCommand(["sh", "-c", script]), ...rest], [...seen, name]);
    const [module, ...others] = this.#targets(words.join(" "));
    if (module === undefined || others.length > 0) return undefined;
    // An argument may name another source, as in `node main.js worker`.
    const sources = words.map((word, i) =>
      /^(-r|--(require|import|loader|watch))$/.test(words[i - 1] ?? "")
        ? undefined
        : this.#source(posix.join(this.folder, word)),
    );
    const first = sources.findIndex(Boolean);
    return { module: sources[first] ?? module, args: first < 0 ? [] : words.slice(first + 1) };
  }

  get usesKafka(): boolean {
    return this.dependencies.some((name) => name.includes("kafka"));
  }

  #imports(path: string): { readonly own: string[]; readonly packages: string[] } {
    const names = [...this.#files.text(path).matchAll(IMPORT)].map(([, name = ""]) => name);
    const own = names.flatMap((name) =>
      name.startsWith(".") ? (this.#source(posix.join(posix.dirname(path), name)) ?? []) : [],
    );
    return { own, packages: names.filter((name) => !name.startsWith(".")) };
  }

  /** The files that an entry point loads, including itself. */
  #closure(entry: string): Set<string> {
    const seen = new Set([entry]);
    for (const path of seen) for (const next of this.#imports(path).own) seen.add(next);
    return seen;
  }

  /** The scripts' files, and any other file that uses Kafka and that nothing imports. */
  entries(nested: readonly string[]): string[] {
    const docker = dockerCommand(this.#files, this.folder).join(" ");
    const scripts = Object.entries({ ...objectOf(this.#manifest["scripts"]), docker });
    const targets = scripts.flatMap(([name, script]) =>
      NOT_A_SERVICE.test(name) ? [] : this.#targets(String(script)),
    );
    const sources = this.#files
      .matching(SOURCE, this.folder)
      .filter((path) => !nested.some((one) => path.startsWith(`${one}/`)));
    const imported = new Set(sources.flatMap((path) => this.#imports(path).own));
    // With path aliases or a framework that loads files by name, an import may not be visible.
    const isPlain =
      targets.length === 0 || !this.#files.has(posix.join(this.folder, "tsconfig.json"));
    const programs = sources.filter(
      (path) =>
        isPlain &&
        !imported.has(path) &&
        !NOT_A_SERVICE.test(posix.relative(this.folder, path)) &&
        !/^(module\.exports|exports\.|export )/m.test(this.#files.text(path)) &&
        [...this.#closure(path)].some((one) =>
          this.#imports(one).packages.some((name) => name.includes("kafka")),
        ),
    );
    const found = [...new Set([...targets, ...programs])];
    if (found.length === 0)
      return this.dependencies.length > 0 && nested.length === 0 ? [this.#main() ?? []].flat() : [];
    return found.filter(
      (entry) => !found.some((other) => other !== entry && this.#closure(other).has(entry)),
    );
  }

  get envFiles(): string[] {
    const scripts = Object.values(objectOf(this.#manifest["scripts"])).join(" ");
    const named = [...scripts.matchAll(/--env-file[= ](\S+)/g)].map(([, path = ""]) =>
      posix.join(this.folder, path),
    );
    return named.filter((path) => this.#files.has(path)).slice(0, 1);
  }

  get obstacle(): string | null {
    const where = this.folder === "." ? "the project" : this.folder;
    if (this.dependencies.includes("kafka-node") && !this.dependencies.includes("kafkajs"))
      return `${where} depends on kafka-node, whose protocol versions are too old for the brokers`;
    const absent = this.dependencies.find(
      (name) => !isInstalled(name, join(this.#files.root, this.folder)),
    );
    return absent === undefined
      ? null
      : `${absent} is not installed: run npm install in ${where === this.folder ? where : "the project's folder"}`;
  }
}

function isInstalled(name: string, folder: string): boolean {
  const above = dirname(folder);
  return (
    existsSync(join(folder, "node_modules", name)) || (above !== folder && isInstalled(name, above))
  );
}

/** The module that a command starts in this folder, if it starts one. */
export function nodeModuleOf(
  files: ProjectFiles,
  folder: string,
  command: readonly string[],
): RunnableModule | undefined {
  const own = new Package(files, posix.join(folder, "package.json"));
  const { envFiles, usesKafka, obstacle } = own;
  const started = own.started(command);
  return started && { ...started, folder, name: "", envFiles, usesKafka, obstacle };
}

export function nodeModules(files: ProjectFiles): RunnableModule[] {
  const packages = files.matching(/(^|\/)package\.json$/).map((path) => new Package(files, path));
  return packages.flatMap((one) => {
    const { folder, envFiles, obstacle, usesKafka } = one;
    const nested = packages
      .map((other) => other.folder)
      .filter((other) => other !== folder && (folder === "." || other.startsWith(`${folder}/`)));
    const entries = one.entries(nested);
    return entries.map((module) => {
      const name = entries.length === 1 ? nameOfEntry(folder) : nameOfEntry(module);
      return { module, folder, name, envFiles, usesKafka, obstacle };
    });
  });
}

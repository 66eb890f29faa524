/** Finds the modules, commands and other files that a scenario names. */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { nameOfCommand } from "../../../src/scenario/applications/apps-schema.ts";
import { isFields } from "../../../src/scenario/fields.ts";
import { formatPath, ScenarioError } from "../../../src/scenario/scenario-error.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { nearest } from "../../../src/util/nearest.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { isJava } from "../jvm/application.ts";
import { obstacleOfCommand } from "../native/application.ts";
import { isModule } from "../node/source.ts";
import { referencesTo } from "./env-files.ts";

/** An entry of `apps` that has not been validated yet. */
export type WrittenApplication = {
  readonly [field in "module" | "command" | "env" | "envFile"]?: unknown;
};

/**
 * Resolves the module paths in a scenario, relative to the scenario file or else to the working
 * directory.
 */
export class Modules {
  readonly #file: ScenarioFile;
  readonly #folder: string;
  readonly #findsCommands: boolean;
  readonly #missing: { line: number | null; field: string; message: string }[] = [];

  /** Looking for a command first builds the runtime that would start it. */
  constructor(file: ScenarioFile, folder: string, findsCommands = true) {
    this.#findsCommands = findsCommands;
    this.#file = file;
    this.#folder = folder;
  }

  /** Values that are not paths are returned unchanged, for the schema to reject. */
  find(module: unknown, path: readonly PropertyKey[]): unknown {
    if (typeof module !== "string" || module === "") return module;
    const beside = isAbsolute(module) ? module : join(this.#folder, module);
    const found = [beside, module].find((one) => isModule(one) || (existsSync(one) && isJava(one)));
    // Nodes are named after the last path segment, so `.` and `..` must be resolved.
    if (found !== undefined) return /^\.\.?$/.test(basename(found)) ? resolve(found) : found;
    const folder = dirname(beside);
    const near = nearest(basename(module), existsSync(folder) ? readdirSync(folder) : []);
    const hint = near === null ? "" : ` Did you mean "${near}"?`;
    const message = `no file ${beside}.${hint}`;
    this.#missing.push({ line: this.#file.lineOf(path), field: formatPath(path), message });
    return module;
  }

  /** Like `find`, for a file that need not exist. */
  place(path: string): string {
    const beside = isAbsolute(path) ? path : join(this.#folder, path);
    return [beside, path].find((one) => existsSync(one)) ?? beside;
  }

  /** Gives an application with a command its working directory and its default name. */
  withFolder(app: WrittenApplication, path: readonly PropertyKey[]): WrittenApplication {
    const { module: folder = ".", command } = app;
    if (typeof folder !== "string") return app;
    const beside = isAbsolute(folder) ? folder : join(this.#folder, folder);
    // The scenarios that shrinking stores have paths from the working directory, which may be just ".".
    const isStored = app.module !== undefined && /^store\//.test(relative(".", this.#folder));
    const module = (isStored || !existsSync(beside)) && existsSync(folder) ? folder : beside;
    const isValid = Array.isArray(command) && command.length > 0;
    if (!isValid || command.some((word) => typeof word !== "string")) return { ...app, module };
    const { PATH } = (app.env ?? {}) as { readonly PATH?: unknown };
    const env = typeof PATH === "string" ? { PATH } : {};
    const message = this.#findsCommands
      ? obstacleOfCommand({ module, command, args: [], env })
      : null;
    if (message !== null)
      this.#missing.push({ line: this.#file.lineOf(path), field: formatPath(path), message });
    const named = { name: nameOfCommand(command), ...app };
    return { ...named, module };
  }

  /** Replaces `envFile` with references in `env`. Fields of the wrong type are left for the schema to reject. */
  withEnvFiles(
    app: WrittenApplication | null,
    path: readonly PropertyKey[],
  ): WrittenApplication | null {
    const { envFile, env = {}, ...rest } = app ?? {};
    const files = [envFile].flat();
    if (!isFields(env) || !files.every((file) => typeof file === "string" && file !== ""))
      return app;
    try {
      const references = files.flatMap((file) => referencesTo(this.place(String(file))));
      return { ...rest, env: { ...Object.fromEntries(references), ...env } };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const { message } = error;
      this.#missing.push({ line: this.#file.lineOf(path), field: formatPath(path), message });
      return app;
    }
  }

  /** Throws a ScenarioError that lists every missing module. */
  complain(): void {
    if (this.#missing.length > 0) throw ScenarioError.of(this.#file.file, this.#missing);
  }
}

/** Finds the program of each service that Compose builds from the project. */
import { posix } from "node:path";
import { orElse } from "../../../src/util/or-else.ts";
import { BROKER_IMAGE } from "../../settings-files/containers/images.ts";
import { databaseAt } from "../host/missing-neighbors.ts";
import { programOf } from "../native/command.ts";
import { type Build, type ComposeService, squashed } from "./compose.ts";
import { earlierCommands, lastCommand } from "./dockerfile.ts";
import { allModules } from "./modules.ts";
import { nodeModuleOf } from "./node-modules.ts";
import type { ProjectFiles } from "./project-files.ts";
import { pythonModules } from "./python-modules.ts";
import type { RunnableModule } from "./runnable-module.ts";

export type BuiltService = ComposeService & { readonly build: Build };

/** Several Compose files in one folder are alternatives, so only the first that builds anything counts. */
export function builtServices(compose: readonly ComposeService[]): BuiltService[] {
  const isProvided = (image: string): boolean =>
    BROKER_IMAGE.test(image) || databaseAt({ host: image, port: 0 }) !== undefined;
  const built = compose.filter(
    (service): service is BuiltService =>
      service.build !== null &&
      service.isActive &&
      service.replicas > 0 &&
      !isProvided(service.build.base),
  );
  return built.filter(
    ({ file }) =>
      file === built.find((other) => posix.dirname(other.file) === posix.dirname(file))?.file,
  );
}

/** A service is missing from the result if its program cannot be told. */
export function programsOf(
  files: ProjectFiles,
  services: readonly BuiltService[],
): Map<ComposeService, RunnableModule> {
  const programs = new Map<ComposeService, RunnableModule>();
  const modules = services.length === 0 ? [] : allModules(files);
  for (const service of services) {
    const program = scriptOf(files, service.build);
    if (program !== undefined) programs.set(service, program);
  }
  for (const service of services.filter((other) => !programs.has(other))) {
    const { build } = service;
    // Another command in the same image starts another program, unless that is compiled.
    const isTaken = ({ module }: RunnableModule): boolean =>
      build.isOverridden &&
      /\.(py|[cm]?[jt]s)$/.test(module) &&
      [...programs.values()].some((other) => other.module === module);
    const candidates = builtIn(modules, build).filter((module) => !isTaken(module));
    const program =
      candidates.length === 0 ? commandOf(files, build) : chosenFor(service, candidates);
    if (program !== undefined) programs.set(service, program);
  }
  for (const service of services) {
    const program = programs.get(service);
    if (program !== undefined)
      programs.set(service, withProjectPaths(files, service.build, program));
  }
  return programs;
}

/** No image is built, so an argument that names a file in the container must name its source instead. */
function withProjectPaths(
  files: ProjectFiles,
  { copies }: Build,
  module: RunnableModule,
): RunnableModule {
  const { command, args = [], folder } = module;
  if (command === undefined) return module;
  const sourceOf = (path: string): string => {
    const found = copies
      .filter(({ target }) => !posix.relative(target, path).startsWith(".."))
      .map(({ source, target }) => posix.join(source, posix.relative(target, path)))
      .findLast((source) => files.has(source));
    return found === undefined ? path : `./${posix.relative(folder, found)}`;
  };
  const inProject = (word: string): string => word.replace(/(?<=^|=)\/.+/, sourceOf);
  return { ...module, command: command.map(inProject), args: args.map(inProject) };
}

/** The project's programs that run before the service, such as `migrate.js` in `node migrate.js && node main.js`. */
export function preparationsOf(files: ProjectFiles, build: Build): RunnableModule[] {
  return earlierCommands(build.command)
    .filter((command) => !command.some((word) => /[$|<>&]/.test(word)))
    .flatMap((command) => scriptOf(files, { ...build, command }) ?? [])
    .map((module) => withProjectPaths(files, build, module));
}

/** The modules in the Dockerfile's folder, or else those in the context. */
function builtIn(modules: readonly RunnableModule[], { folders }: Build): RunnableModule[] {
  const below = (folder: string): RunnableModule[] =>
    modules.filter(({ module }) => folder === "." || `${module}/`.startsWith(`${folder}/`));
  return folders.map(below).find(({ length }) => length > 0) ?? [];
}

/** The JavaScript or Python file that the command names. */
function scriptOf(files: ProjectFiles, build: Build): RunnableModule | undefined {
  const words = lastCommand(build.command);
  const [node] = build.folders.flatMap((folder) => nodeModuleOf(files, folder, words) ?? []);
  if (node !== undefined) return node;
  const python = builtIn(pythonModules(files, words), build);
  return python.length === 1
    ? python[0]
    : python.find(({ folder }) => build.folders.includes(folder));
}

/** Chooses the module that has the name of the service or of its binary, or else the only one. */
function chosenFor(
  { name, build }: BuiltService,
  modules: readonly RunnableModule[],
): RunnableModule | undefined {
  const [program = "", ...args] = lastCommand(build.command);
  const named = (wanted: string): RunnableModule[] =>
    modules.filter((module) =>
      [module.name, posix.parse(module.module).name].some(
        (own) => squashed(own) !== "" && squashed(own) === squashed(wanted),
      ),
    );
  const atTop = modules.filter(({ folder }) => folder === build.folders[0]);
  const [module] =
    [named(name), named(posix.basename(program)), atTop, modules].find(
      ({ length }) => length === 1,
    ) ?? [];
  if (module === undefined || !build.isOverridden) return module;
  if (module.goPackage !== undefined)
    return {
      ...module,
      command: module.command?.slice(0, 1) ?? [],
      args: args.slice(program === "go" ? 2 : 0),
    };
  const jar = args.indexOf("-jar");
  return jar < 0 ? module : { ...module, args: args.slice(jar + 2) };
}

/** No image is built, so any other command must be installed on this machine. */
function commandOf(files: ProjectFiles, { folders, command }: Build): RunnableModule | undefined {
  if (command.length === 0) return undefined;
  const folder = folders.at(-1) as string;
  const start = { module: posix.join(files.root, folder), command, args: [], env: {} };
  const isInstalled = orElse(() => programOf(start), null) !== null;
  const obstacle = isInstalled ? null : `${command[0]} is not installed on this machine`;
  return { module: folder, folder, name: "", command, envFiles: [], usesKafka: false, obstacle };
}

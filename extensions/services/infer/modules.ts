/** Finds the runnable modules of a project. */
import { posix } from "node:path";
import { UsageError } from "../../../src/util/usage-error.ts";
import { QUARKUS_PLUGIN } from "../jvm/build-tools.ts";
import { dockerCommand } from "./dockerfile.ts";
import { goModules } from "./go-modules.ts";
import { nodeModules } from "./node-modules.ts";
import type { ProjectFiles } from "./project-files.ts";
import { pythonModules } from "./python-modules.ts";
import type { RunnableModule } from "./runnable-module.ts";

const JAVA_BUILD = /(^|\/)(pom\.xml|build\.gradle(\.kts)?)$/;
const JAVA_SOURCE = /\.(java|kt|scala|groovy|properties|ya?ml)$/;
const MAIN_METHOD = /\b(static\s+void|fun|def)\s+main\s*\(/;
/** Matches a program that measures the services. It may have a build file and a Dockerfile of its own. */
const MEASURES = /(^|\/)(bench(marks?)?|(load|perf|performance|stress)[-_]?tests?)(\/|\.\w+$|$)/i;

function javaModules(files: ProjectFiles): RunnableModule[] {
  const builds = new Map(
    files.matching(JAVA_BUILD).map((path) => [posix.dirname(path), files.text(path)]),
  );
  return [...builds].flatMap(([folder, build]) => {
    const sources = files
      .matching(JAVA_SOURCE, posix.join(folder, "src/main"))
      .map((path) => files.text(path));
    const isQuarkus = sources.length > 0 && QUARKUS_PLUGIN.test(build);
    if (!isQuarkus && !sources.some((text) => MAIN_METHOD.test(text))) return [];
    const usesKafka =
      /<artifactId>[^<]*kafka[^<]*<\/artifactId>\s*(<version>[^<]*<\/version>\s*)?<\/dep|:[\w-]*kafka/.test(
        build,
      ) || sources.some((text) => /^import .*kafka\.|kafka[.:]\s*\n?\s*bootstrap/im.test(text));
    const name = folder === "." ? "" : posix.basename(folder);
    return [{ module: folder, folder, name, envFiles: [], usesKafka, obstacle: null }];
  });
}

/** For a project in any other language. */
function dockerModules(files: ProjectFiles): RunnableModule[] {
  return files.matching(/(^|\/)Dockerfile$/).flatMap((path) => {
    const folder = posix.dirname(path);
    const command = dockerCommand(files, folder);
    const name = folder === "." ? "" : posix.basename(folder);
    return command.length === 0
      ? []
      : { module: folder, folder, name, command, envFiles: [], usesKafka: false, obstacle: null };
  });
}

export function nothingToRun({ root }: ProjectFiles): UsageError {
  return new UsageError(
    `${root}: expected a Maven, Gradle, npm, Python or Go project with something to run, or a Dockerfile with a command`,
  );
}

/** Every program that Compose may build. */
export function allModules(files: ProjectFiles): RunnableModule[] {
  return [
    ...javaModules(files),
    ...nodeModules(files),
    ...pythonModules(files),
    ...goModules(files, true),
  ];
}

/** Modules without Kafka, such as gateways and front ends, are left out unless no module has Kafka. */
export function runnableModules(files: ProjectFiles): RunnableModule[] {
  const found = [
    ...javaModules(files),
    ...nodeModules(files),
    ...pythonModules(files).filter(({ usesKafka }) => usesKafka),
    ...goModules(files),
  ];
  if (found.length === 0) return dockerModules(files);
  const services = found.filter(({ module }) => !MEASURES.test(module));
  const all = services.length > 0 ? services : found;
  const withKafka = all.filter(({ usesKafka }) => usesKafka);
  return withKafka.length > 0 ? withKafka : all;
}

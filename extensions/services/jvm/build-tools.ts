/** Compiles a Maven or Gradle project, without its tests, and returns its class path and main class. */
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { foldersAbove } from "../../../src/campaign/files/paths.ts";
import { runTool } from "../../runtime/jvm/run-tool.ts";
import { announce } from "./progress.ts";

export interface Compiled {
  readonly classPath: readonly string[];
  /** Empty if the build does not specify one. */
  readonly main: string;
}

export interface BuildTool {
  /** The build files that identify a project of this tool. */
  readonly files: readonly string[];
  /** Returns the root folder of the build, which may contain the project as a module. */
  rootOf(project: string): string;
  compile(request: BuildRequest): Compiled;
  /** Returns the folder with `quarkus-run.jar`. */
  packageQuarkus(project: string, root: string): string;
}

interface BuildRequest {
  readonly project: string;
  readonly root: string;
  /** A folder for the tool's output files. */
  readonly scratch: string;
  /** Other modules of the same build that are about to be requested. */
  readonly siblings: readonly string[];
  /** Changes whenever a source of the build does. */
  readonly version: string;
}

export const QUARKUS_PLUGIN = /quarkus-maven-plugin|["']io\.quarkus["']/;

/** Older releases of Lombok need the compiler's internals, which Java 16 closed. A trial needs Java 17. */
const OPEN_COMPILER = "code comp file jvm main model parser processing tree util"
  .split(" ")
  .map((name) => `--add-opens=jdk.compiler/com.sun.tools.javac.${name}=ALL-UNNAMED`)
  .join(" ");

/** Relative to each module. */
const CLASS_PATH_FILE = "target/kafka-trial-class-path";
/** The version at which Maven compiled each module along with an earlier one. */
const compiledAhead = new Map<string, string>();

function selection(projects: readonly string[], root: string): string[] {
  return projects.includes(root)
    ? []
    : ["-pl", projects.map((one) => relative(root, one)).join(","), "-am"];
}

const MAVEN: BuildTool = {
  files: ["pom.xml"],
  rootOf(project) {
    const lists = (folder: string) =>
      elementsOf(folder, "module").some((module) => resolve(folder, module) === project);
    const parent = foldersAbove(project).find(lists);
    return parent === undefined ? project : this.rootOf(parent);
  },
  packageQuarkus(project, root) {
    const commandLine = [
      "-q",
      "-B",
      ...selection([project], root),
      "package",
      "-Dmaven.test.skip=true",
    ];
    build("mvn", commandLine, [project], root);
    return join(project, "target/quarkus-app");
  },
  compile({ project, root, siblings, version }) {
    const resultFile = join(project, CLASS_PATH_FILE);
    if (compiledAhead.get(project) !== version) {
      const projects = [...new Set([project, ...siblings])];
      const goals = [
        "compile",
        "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
      ];
      const settings = ["-DincludeScope=runtime", `-Dmdep.outputFile=${CLASS_PATH_FILE}`];
      const commandLine = ["-q", "-B", ...selection(projects, root), ...goals, ...settings];
      build("mvn", commandLine, projects, root);
      for (const one of projects) compiledAhead.set(one, version);
    }
    compiledAhead.delete(project);
    const named = elementsOf(project, "(?:exec\\.)?mainClass|start-class");
    return {
      classPath: [join(project, "target/classes"), ...readFileSync(resultFile, "utf8").split(":")],
      main: named.find((name) => !name.includes("{")) ?? "",
    };
  },
};

const GRADLE_TASK = `allprojects { project ->
  project.tasks.register("kafkaTrialClassPath") {
    def path = project.sourceSets.main.runtimeClasspath
    def main = ["application", "springBoot"].findResult { project.extensions.findByName(it)?.mainClass?.orNull }
    main = main ?: project.tasks.jar.manifest.attributes["Main-Class"] ?: ""
    def answer = new File(project.property("kafkaTrialAnswer"))
    dependsOn path
    doLast { answer.setText(([main] + path.files).join("\\n"), "UTF-8") }
  }
}
`;

const GRADLE: BuildTool = {
  files: ["build.gradle", "build.gradle.kts"],
  rootOf: (project) =>
    [project, ...foldersAbove(project)].find((folder) =>
      holdsOneOf(folder, ["settings.gradle", "settings.gradle.kts"]),
    ) ?? project,
  packageQuarkus(project, root) {
    build("gradle", ["-q", "--no-daemon", "quarkusBuild"], [project], root);
    return join(project, "build/quarkus-app");
  },
  compile({ project, root, scratch }) {
    const [script, resultFile] = [join(scratch, "init.gradle"), join(scratch, "class-path")];
    writeFileSync(script, GRADLE_TASK);
    const commandLine = ["-q", "--no-daemon", "-I", script, `-PkafkaTrialAnswer=${resultFile}`];
    // An unqualified task name would run in every subproject.
    const task = `${project === root ? ":" : ""}kafkaTrialClassPath`;
    build("gradle", [...commandLine, task], [project], root);
    const [main = "", ...classPath] = readFileSync(resultFile, "utf8").split("\n");
    return { main, classPath };
  },
};

/** Returns undefined if the folder is not a Java project. */
export function buildToolOf(folder: string): BuildTool | undefined {
  return [MAVEN, GRADLE].find(({ files }) => holdsOneOf(folder, files));
}

/** Gradle runs in the project's folder, and Maven in the root of the build. */
function build(
  tool: "mvn" | "gradle",
  args: readonly string[],
  projects: readonly string[],
  root: string,
): void {
  announce(`building ${projects.map((one) => basename(one)).join(", ")} with ${tool}`);
  const env = { ...process.env, MAVEN_OPTS: `${OPEN_COMPILER} ${process.env["MAVEN_OPTS"] ?? ""}` };
  const cwd = tool === "mvn" ? root : projects[0];
  runTool(commandIn(root, tool), args, `to build ${projects.join(", ")}`, cwd, env);
}

function holdsOneOf(folder: string, names: readonly string[]): boolean {
  return names.some((name) => existsSync(join(folder, name)));
}

/** Prefers the project's wrapper script, unless it has lost its permission to run. */
function commandIn(root: string, tool: string): string {
  const wrapper = join(root, `${tool}w`);
  const { mode = 0 } = statSync(wrapper, { throwIfNoEntry: false }) ?? {};
  return (mode & 0o100) === 0 ? tool : wrapper;
}

/** Returns the text of the matching elements in a folder's pom.xml. */
function elementsOf(folder: string, names: string): string[] {
  const pom = join(folder, "pom.xml");
  const text = existsSync(pom) ? readFileSync(pom, "utf8").replace(/<!--.*?-->/gs, "") : "";
  const found = text.matchAll(new RegExp(`<(?:${names})>([^<]+)<`, "g"));
  return [...found].map(([, value = ""]) => value.trim());
}

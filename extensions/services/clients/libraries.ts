/** Fetches a client library with its language's usual tool and builds its driver, once per version. */

import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { InstrumentedKafka } from "../../../src/cluster/real-evidence.ts";
import type { ClientLibrary, Clients } from "../../../src/scenario/clients/clients-schema.ts";
import { cacheEntry, ensureCached } from "../../runtime/cache-folder.ts";
import { stampOf } from "../../runtime/jvm/cache.ts";
import { findJava } from "../../runtime/jvm/installation.ts";
import { compileJar, javaFilesIn } from "../../runtime/jvm/javac.ts";
import { pomOf } from "../../runtime/jvm/pom.ts";
import { NoJava } from "../../runtime/jvm/run-tool.ts";
import type { PreparedDriver } from "../host/application-runtime.ts";
import { announce } from "../jvm/progress.ts";
import { digestOfText } from "../native/dependencies.ts";
import { javaProgram } from "./java-program.ts";
import { TOOLS } from "./platform.ts";

/** A problem that the user can fix, such as a missing tool or an unknown version. */
class NoLibrary extends Error {}

type Program = Omit<PreparedDriver, "args">;
type Build = (version: string, clients: Clients, brokers?: InstrumentedKafka) => Program;

const JAVA_DEPENDENCIES = ["com.google.code.gson:gson:2.11.0", "org.slf4j:slf4j-simple:1.7.36"];
/** A shipped driver must not depend on the user's PATH. */
const ENV = { PATH: "/usr/bin:/bin" };

const BUILDS: { readonly [Name in ClientLibrary]: Build } = {
  java: javaDriver,
  librdkafka: librdkafkaDriver,
  "franz-go": franzGoDriver,
};

/** A campaign must not repeat a failed download for every seed. */
const failures = new Map<string, string>();

/** Returns the driver's program, or why it cannot be built. */
export function driverOf(clients: Clients, brokers?: InstrumentedKafka): PreparedDriver | string {
  const { library, version = "", patch, module = ".", command, env } = clients;
  if (library === undefined) {
    if (!existsSync(module)) return `clients: no file ${module}`;
    return { module, command, env: env ?? {}, args: [] };
  }
  const key = `${library} ${version} ${patch} ${brokers?.jar}`;
  const known = failures.get(key);
  if (known !== undefined) return known;
  try {
    const program = BUILDS[library](version, clients, brokers);
    const digest = digestOfText(textsOf(library).join("\n"));
    return { ...program, digest, env: { ...program.env, ...env }, args: [] };
  } catch (error) {
    if (!(error instanceof NoLibrary || error instanceof NoJava)) throw error;
    const why = `the client library ${library} ${version} is not available: ${error.message}`;
    failures.set(key, why);
    return why;
  }
}

function franzGoDriver(version: string): Program {
  const folder = built("franz-go", version, [], (made) => {
    const [major = 0, minor = 0] = version.split(".").map(Number);
    const tags = major > 1 || minor >= 22 ? ["-tags", "since122"] : [];
    writeFileSync(join(made, "go.mod"), "module driver\n\ngo 1.23\n");
    run("go", ["get", `github.com/twmb/franz-go/pkg/kgo@v${version}`], made);
    run("go", ["build", "-buildvcs=false", ...tags, "-o", "driver", "."], made);
  });
  return { module: folder, command: ["./driver"], env: ENV };
}

/** The wheel of confluent-kafka includes the librdkafka of the same minor version. */
function librdkafkaDriver(version: string): Program {
  const python = pythonPath();
  const folder = built("librdkafka", version, [stampOf(python)], (made) => {
    const install = ["-m", "pip", "install", "--quiet", "--only-binary", ":all:", "--no-deps"];
    run("python3", [...install, "--target", "packages", `confluent-kafka==${version}`], made);
  });
  const env = { ...ENV, PYTHONPATH: "packages" };
  return { module: folder, command: [python, "-S", "driver.py"], env };
}

let knownPython: string | undefined;

/** `python3` may be a version manager's script, which would be slow to run on every client machine. */
function pythonPath(): string {
  const script = "import os, sys; print(os.path.realpath(sys.executable))";
  knownPython ??= run("python3", ["-c", script], ".").trim();
  return knownPython;
}

function javaDriver(version: string, clients: Clients, brokers?: InstrumentedKafka): Program {
  const { home } = findJava();
  const folder = built("java", version, [home], (made) => {
    const artifacts = [`org.apache.kafka:kafka-clients:${version}`, ...JAVA_DEPENDENCIES];
    writeFileSync(join(made, "pom.xml"), pomOf(artifacts));
    run("mvn", ["-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=lib"], made);
    const jars = readdirSync(join(made, "lib")).map((name) => join(made, "lib", name));
    const options = ["-Xlint:all,-path,-classfile", "-Werror", "-cp", jars.join(":")];
    const compilation = { what: "the driver", files: javaFilesIn(made), options };
    compileJar(home, compilation, join(made, "driver.jar"));
    writeFileSync(join(made, "driver.args"), "-cp driver.jar:lib/* Driver\n");
  });
  return { ...javaProgram(folder, sourcesOf("java-warm-up"), clients, brokers), env: {} };
}

/** The sources are next to this file, or next to the bundle. */
function sourcesOf(name: string): string {
  return join(dirname(fileURLToPath(import.meta.url)), "drivers", name);
}

function textsOf(library: ClientLibrary): string[] {
  const names = readdirSync(sourcesOf(library)).sort();
  return names.map((name) => readFileSync(join(sourcesOf(library), name), "utf8"));
}

/** Returns the driver's cache folder. `build` runs in a copy of its sources. */
function built(
  library: ClientLibrary,
  version: string,
  tools: readonly string[],
  build: (folder: string) => void,
): string {
  const sources = sourcesOf(library);
  const texts = textsOf(library);
  return ensureCached(cacheEntry(`clients-${library}`, [version, ...tools, ...texts]), (made) => {
    announce(`fetching ${library} ${version} and building its driver, once`);
    for (const name of readdirSync(sources)) cpSync(join(sources, name), join(made, name));
    build(made);
  });
}

/** Returns the tool's output. Throws NoLibrary. */
function run(tool: keyof typeof TOOLS, args: readonly string[], cwd: string): string {
  const env = { ...process.env, GOWORK: "off" };
  const { error, status, stdout, stderr } = spawnSync(tool, args, { cwd, env, encoding: "utf8" });
  if (error !== undefined)
    throw new NoLibrary(`"${tool}" is not on the PATH. Install ${TOOLS[tool]}`);
  if (status === 0) return stdout;
  throw new NoLibrary(`${tool} failed:\n${(stderr + stdout).trim().slice(0, 1000)}`);
}

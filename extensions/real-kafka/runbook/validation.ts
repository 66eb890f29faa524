/** Asks a release's own configuration classes about complete files. See java/config. */
import { spawnSync } from "node:child_process";
import { devNull } from "node:os";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { HIDDEN, type Properties, REFERENCE } from "../../../src/scenario/rollout/files.ts";
import { isAssigned } from "../../../src/scenario/settings/names/withheld.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { installation as findAgent } from "../../runtime/jvm/index.ts";
import { compiledJar } from "../install/java-sources.ts";
import type { Code } from "../nodes/kafka-jvm.ts";

export interface Validation {
  /** Why a server would not start with the file. */
  readonly errors: readonly string[];
  /** The errors that may come from a value that the trial does not know. */
  readonly doubts: readonly string[];
  /** The names that the release does not define. */
  readonly undefinedNames: readonly string[];
  /** The settings whose value is a reference, a possible secret, or a class outside Kafka. */
  readonly skipped: readonly string[];
}

type Classes = Pick<Code, "jars" | "changedJar">;

const OPTIONS = [
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  // Some releases resolve the voters' names while they parse them.
  `-Djdk.net.hosts.file=${devNull}`,
];
const TIMEOUT_MS = 300_000;
const PLACEHOLDER = new RegExp(`${REFERENCE.source}|<\\w+>`, "g");
/** A number is a valid host, port and ID. These are unlikely to be in use, and below `reserved.broker.max.id`. */
const FIRST_STAND_IN = 901;
const STAND_IN = /\b9[01]\d\b/;

/** The output for each class path and input, so that a campaign's trials start no further JVM. */
const outputs = new Map<string, string[]>();

/** Returns one result for each file. Throws CannotRunKafka or NoJava. */
export function validate(classes: Classes, files: readonly Properties[]): Validation[] {
  const input = files.map((file) => `${new URLSearchParams(withStandIns(file))}\n`).join("");
  const key = [classes.changedJar, classes.jars, input].join("\n");
  const lines = getOrCreate(outputs, key, () => run(classes, input));
  return files.map((file, i) => {
    const result = new URLSearchParams(lines[i]);
    const references = Object.keys(file).filter((name) => file[name]?.match(REFERENCE));
    const skipped = [...new Set([...result.getAll("skipped"), ...references])];
    const messages = result
      .getAll("error")
      .map((text) => text.replace(/^requirement failed: /, ""));
    const omitted = result.getAll("skipped").filter((name) => references.includes(name));
    // Kafka's errors about listeners do not always name the setting.
    const isDoubtful = (message: string): boolean =>
      omitted.some((name) =>
        message.toLowerCase().includes(name.includes("listener") ? "listener" : name),
      ) ||
      (references.length > 0 && STAND_IN.test(message));
    return {
      errors: messages.filter((message) => !isDoubtful(message)),
      doubts: messages.filter(isDoubtful),
      undefinedNames: result.getAll("undefined"),
      skipped,
    };
  });
}

/** Config providers would read the user's secrets, so references are never resolved. */
function withStandIns(file: Properties): [string, string][] {
  const numbers = new Map<string, string>();
  const numberOf = (placeholder: string): string =>
    getOrCreate(numbers, placeholder, () => `${FIRST_STAND_IN + numbers.size}`);
  return Object.entries(file)
    .filter(([name]) => !name.startsWith("config.providers"))
    .map(([name, value]) => {
      const isOnlyReference = value !== "" && value.replace(REFERENCE, "") === "";
      const fitsNumber = /\.(id|connect)$/.test(name) || !isOnlyReference;
      if (isAssigned(name) && fitsNumber && value !== HIDDEN)
        return [name, value.replace(PLACEHOLDER, numberOf)];
      return [name, value.match(REFERENCE) ? HIDDEN : value];
    });
}

function run({ jars, changedJar }: Classes, input: string): string[] {
  const tool = compiledJar({
    name: "config-validator",
    folders: ["config"],
    classPath: jars,
    // The warnings that are off depend on the user's jars.
    javacOptions: ["-proc:none", "-Xlint:all,-path,-classfile"],
  });
  const classPath = [tool, changedJar ?? [], jars].flat().join(":");
  const { status, stdout, stderr, error } = spawnSync(
    findAgent().java.command,
    [...OPTIONS, "-cp", classPath, "ValidateConfig", HIDDEN],
    { input, encoding: "utf8", timeout: TIMEOUT_MS },
  );
  if (status !== 0)
    throw new CannotRunKafka(`Kafka could not validate your files: ${error?.message ?? stderr}`);
  return stdout.match(/(?<=^RESULT ).*/gm) ?? [];
}

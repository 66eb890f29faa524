/** The JVM options that the user gives real Kafka's nodes. */
import { spawnSync } from "node:child_process";
import type { KafkaChanges } from "../../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { installation as findAgent } from "../../runtime/jvm/index.ts";
import { ALWAYS } from "../../runtime/jvm/process.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";

const ASSERTIONS = ["-ea:kafka...", "-ea:org.apache.kafka..."];

/** With these, `java` would run another program, or none. */
const SELECTS_PROGRAM = [
  ...[
    "-cp",
    "-classpath",
    "--class-path",
    "-Djava.class.path",
    "-jar",
    "-m",
    "--module",
    "--source",
  ],
  ...["-version", "--version", "-help", "--help", "-h", "-?", "-X", "--dry-run", "--list-modules"],
];
/** The JVM adds these lines to every complaint about an option. */
const BOILERPLATE = /^Error(: Could not create|: A fatal exception| occurred during init)/;
const CHECK_TIMEOUT_MS = 30_000;

/** Returns the options for each node. Throws CannotRunKafka if a JVM does not start with them. */
export function checkedJvmOptions({ assertions, jvmOptions = [] }: KafkaChanges): string[] {
  for (const option of jvmOptions) {
    if (option.startsWith("-") && !SELECTS_PROGRAM.includes(option.replace(/=.*/, ""))) continue;
    throw new CannotRunKafka(
      `--jvm-option ${option}: expected an option for the JVM, such as -Xmx512m or -Dname=value`,
    );
  }
  if (jvmOptions.length > 0) tryOptions(jvmOptions);
  return [...(assertions === true ? ASSERTIONS : []), ...jvmOptions];
}

function tryOptions(options: readonly string[]): void {
  // Some options write files.
  const folder = temporaryFolder();
  const { status, stdout, stderr } = spawnSync(
    findAgent().java.command,
    [...ALWAYS, ...options, "--version"],
    { cwd: folder.path, env: {}, encoding: "utf8", timeout: CHECK_TIMEOUT_MS },
  );
  folder.remove();
  if (status === 0) return;
  const lines = `${stderr}\n${stdout}`.split("\n");
  const reason = lines.filter((line) => line !== "" && !BOILERPLATE.test(line)).slice(0, 2);
  throw new CannotRunKafka(
    `--jvm-option: the JVM does not start with ${options.join(" ")}: ${reason.join(" ") || "it gave no reason"}`,
  );
}

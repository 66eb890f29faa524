/** Runs third-party clients as separate processes against a served cluster. */
import { execFileSync, spawn } from "node:child_process";
import { join } from "node:path";
import { CannotRunKafka } from "../../../../src/cluster/errors.ts";
import { NEWEST_KAFKA } from "../../../../src/scenario/cluster/kafka-release.ts";
import { classPathOf, fetchKafka } from "../../../real-kafka/install/kafka-jars.ts";
import { Keeper } from "../../../real-kafka/install/keeper.ts";
import { checkTools } from "../../../real-kafka/install/required-tools.ts";

const PROGRAMS = join(import.meta.dirname, "clients");
/** The Kafka release that supplies the Java clients. */
const KAFKA = "3.9.2";

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
}

/** Returns the command that starts a client's session, or the reason it is unavailable. */
export type Finder = () => Command | string | Promise<Command | string>;

function succeeds(program: string, ...args: readonly string[]): boolean {
  try {
    execFileSync(program, args, { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

const python = (module: string, file: string): Finder => {
  return () =>
    succeeds("python3", "-c", `import ${module}`)
      ? { program: "python3", args: [join(PROGRAMS, file)] }
      : `python3 has no module ${module}`;
};

async function java(release: string, file: string): Promise<Command | string> {
  const keeper = new Keeper(null);
  try {
    checkTools();
    const classPath = classPathOf(await fetchKafka(release, () => {}, keeper));
    const args = ["-XX:TieredStopAtLevel=1", "-cp", classPath, join(PROGRAMS, file)];
    return { program: "java", args };
  } catch (error) {
    if (error instanceof CannotRunKafka) return error.message;
    throw error;
  } finally {
    await keeper.close();
  }
}

export const CLIENTS: { readonly [name: string]: Finder } = {
  "@platformatic/kafka": () => ({
    program: process.execPath,
    args: [join(PROGRAMS, "platformatic.mjs")],
  }),
  "kafka-python": python("kafka", "kafka_python.py"),
  "confluent-kafka": python("confluent_kafka", "confluent.py"),
  kcat: () =>
    succeeds("kcat", "-V")
      ? { program: "sh", args: [join(PROGRAMS, "kcat.sh")] }
      : "kcat is not installed",
  "Kafka's Java clients": () => java(KAFKA, "Session.java"),
};

/** Members with `group.protocol=consumer` that print each record and commit it. */
export const CONSUMER_PROTOCOL_MEMBERS: { readonly [name: string]: Finder } = {
  librdkafka: python("confluent_kafka", "confluent_member.py"),
  "Kafka's Java client": () => java(NEWEST_KAFKA.patch, "GroupMember.java"),
};

/**
 * Runs a program and returns its output lines, also reporting each as it arrives. Rejects with its
 * last output if it fails. The signal terminates it.
 */
export function linesOf(
  { program, args }: Command,
  more: readonly string[],
  signal: AbortSignal,
  reported: (line: string) => void,
): Promise<string[]> {
  const child = spawn(program, [...args, ...more], { stdio: ["ignore", "pipe", "pipe"], signal });
  const lines: string[] = [];
  let rest = "";
  let complaints = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    const parts = (rest + text).split("\n");
    rest = parts.pop() ?? "";
    for (const line of parts) {
      lines.push(line);
      reported(line);
    }
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    complaints = (complaints + text).slice(-2_000);
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => {
      if (code === 0) resolve(lines);
      else reject(new Error(`exit code ${code} after ${lines.at(-1)}: ${complaints}`));
    });
  });
}

/** Runs Kafka's own tools in a separate JVM. */
import { type ChildProcessByStdio, execFile, execFileSync, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface, type Interface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { promisify } from "node:util";
import { CannotRunKafka } from "../../../../src/cluster/errors.ts";
import { classPathOf, fetchKafka } from "../../../real-kafka/install/kafka-jars.ts";
import { Keeper } from "../../../real-kafka/install/keeper.ts";
import { checkTools } from "../../../real-kafka/install/required-tools.ts";
import type { ToolOutput } from "./run-tool.ts";

export const KAFKA = "3.9.2";

const CLASSES: { readonly [name: string]: string } = {
  topics: "org.apache.kafka.tools.TopicCommand",
  "console-producer": "kafka.tools.ConsoleProducer",
  "console-consumer": "org.apache.kafka.tools.consumer.ConsoleConsumer",
  "consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
  configs: "kafka.admin.ConfigCommand",
  "reassign-partitions": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
  "leader-election": "org.apache.kafka.tools.LeaderElectionCommand",
  "get-offsets": "org.apache.kafka.tools.GetOffsetShell",
  "verifiable-producer": "org.apache.kafka.tools.VerifiableProducer",
  "verifiable-consumer": "org.apache.kafka.tools.VerifiableConsumer",
};

/** Returns the class path, or the reason it is unavailable. */
export async function findOriginals(): Promise<{ classPath: string } | { missing: string }> {
  const keeper = new Keeper(null);
  try {
    checkTools();
    const jars = await fetchKafka(KAFKA, () => {}, keeper);
    const jar = join(dirname(jars), "tools", `kafka-tools-${KAFKA}.jar`);
    if (!existsSync(jar)) {
      const artifact = `-Dartifact=org.apache.kafka:kafka-tools:${KAFKA}`;
      const copy = ["-q", "-B", "dependency:copy", artifact, `-DoutputDirectory=${dirname(jar)}`];
      execFileSync("mvn", copy, { stdio: "ignore" });
    }
    return { classPath: `${jar}:${classPathOf(jars)}` };
  } catch (error) {
    return {
      missing: error instanceof CannotRunKafka ? error.message : "Maven has no kafka-tools",
    };
  } finally {
    await keeper.close();
  }
}

export class Originals {
  readonly #java: ChildProcessByStdio<Writable, Readable, null>;
  readonly #responses: AsyncIterator<string>;
  readonly #lines: Interface;
  readonly #classPath: string;

  constructor(classPath: string, cwd: string) {
    this.#classPath = classPath;
    const program = join(import.meta.dirname, "Originals.java");
    const args = ["-XX:TieredStopAtLevel=1", "-cp", classPath, program];
    this.#java = spawn("java", args, { cwd, stdio: ["pipe", "pipe", "ignore"] });
    this.#lines = createInterface({ input: this.#java.stdout });
    this.#responses = this.#lines[Symbol.asyncIterator]();
  }

  /** Runs a tool, as in `run("topics", ["--list"])`. */
  async run(
    name: string,
    toolArgs: readonly string[],
    input: readonly string[] = [],
  ): Promise<ToolOutput> {
    const text = input.map((line) => `${line}\n`).join("");
    const request = [Buffer.from(text).toString("base64"), CLASSES[name], ...toolArgs];
    this.#java.stdin.write(`${request.join("\t")}\n`);
    const { value, done } = await this.#responses.next();
    if (done === true) throw new Error(`the JVM exited during ${name} ${toolArgs.join(" ")}`);
    const [code, out = "", err = ""] = value.split("\t");
    const decoded = (part: string) => Buffer.from(part, "base64").toString("utf8");
    return { code: Number(code), out: decoded(out), err: decoded(err) };
  }

  /** Runs a tool in its own JVM and returns its output, for tools that print in a shutdown hook. */
  async runAlone(name: string, toolArgs: readonly string[]): Promise<string> {
    const args = [
      "-XX:TieredStopAtLevel=1",
      "-cp",
      this.#classPath,
      CLASSES[name] ?? "",
      ...toolArgs,
    ];
    return (await promisify(execFile)("java", args)).stdout;
  }

  close(): void {
    this.#java.kill();
    this.#lines.close();
  }
}

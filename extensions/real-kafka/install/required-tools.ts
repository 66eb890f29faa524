/** Checks for the tools that download Kafka and compile against it. */
import { execFileSync } from "node:child_process";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { platformObstacle } from "../../runtime/platform.ts";

const JAVA_NEEDED = 17;

/** Throws CannotRunKafka. */
export function checkPlatform(): void {
  const obstacle = platformObstacle("real Kafka");
  if (obstacle !== null) throw new CannotRunKafka(obstacle);
}

/** Throws CannotRunKafka with a list of the missing tools. */
export function checkTools(): void {
  checkPlatform();
  const missing = missingTools();
  if (missing.length === 0) return;
  throw new CannotRunKafka(`real Kafka needs ${missing.join(", and ")}`);
}

/** Lists the tools for downloading and compiling that are not installed. */
export function missingTools(): string[] {
  const missing: string[] = [];
  const java = majorVersion(output("javac", "-version"));
  if (java === null || java < JAVA_NEEDED) {
    missing.push(
      `a JDK of Java ${JAVA_NEEDED} or newer (javac: ${java === null ? "not found" : `Java ${java}`})`,
    );
  }
  if (output("mvn", "--version") === null) missing.push("Maven (mvn: not found)");
  return missing;
}

function output(command: string, argument: string): string | null {
  try {
    return execFileSync(command, [argument], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "pipe"],
    });
  } catch {
    return null;
  }
}

function majorVersion(text: string | null): number | null {
  const match = /(\d+)/.exec(text ?? "");
  return match === null ? null : Number(match[1]);
}

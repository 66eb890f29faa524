/** Checks for the tools that download Kafka and compile against it. */
import { execFileSync } from "node:child_process";
import { CannotRunKafka } from "../limits.ts";

const JAVA_NEEDED = 17;

/** Throws CannotRunKafka with a list of the missing tools. */
export function checkTools(): void {
  const missing = missingTools();
  if (process.platform !== "linux") {
    missing.unshift("Linux");
  }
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

/** Ends an interrupted command without waiting for its trials. */
import { readdirSync, readFileSync } from "node:fs";
import { ExitCode } from "./exit-code.ts";

/**
 * Node waits for its worker threads before it exits. A worker cannot stop while it waits for a JVM that is in
 * an endless loop, so the simulated processes are killed first.
 */
export function quit(): never {
  if (process.platform === "linux") {
    for (const pid of readdirSync("/proc").map(Number).filter(Number.isInteger)) killIfOwn(pid);
  }
  process.exit(ExitCode.INTERRUPTED);
}

function killIfOwn(pid: number): void {
  try {
    const [, name, parent] =
      /\((.*)\) \S (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, "utf8")) ?? [];
    // The shells remove temporary files once this process has ended.
    if (Number(parent) === process.pid && name !== "sh") process.kill(pid, "SIGKILL");
  } catch {
    // The process has already ended.
  }
}

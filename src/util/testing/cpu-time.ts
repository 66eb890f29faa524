/** Measures the CPU time of a test file. Each Vitest worker is a process that runs one file at a time. */
import { readFileSync } from "node:fs";

/** The unit of /proc, whatever the kernel's own tick is. */
const TICKS_PER_SECOND = 100;

/** The CPU seconds of this process's threads and, on Linux, of the subprocesses that have ended. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + (process.platform === "linux" ? secondsOfChildren() : 0);
}

function secondsOfChildren(): number {
  const stat = readFileSync("/proc/self/stat", "utf8");
  // cutime and cstime follow the command's name, which may contain spaces.
  const [user, system] = stat.slice(stat.lastIndexOf(")")).split(" ").slice(14);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

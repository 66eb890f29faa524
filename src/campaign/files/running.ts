/**
 * Detects whether the process that writes a journal is still running, so that `--resume` does not
 * repeat its seeds.
 */
import { readFileSync } from "node:fs";
import { hostname } from "node:os";

export interface ProcessMark {
  readonly host: string;
  readonly pid: number;
  /**
   * The process start time as the OS reports it, or null if unavailable. It guards against pid
   * reuse.
   */
  readonly since: string | null;
}

export function thisProcess(): ProcessMark {
  return { host: hostname(), pid: process.pid, since: sinceOf(process.pid) };
}

/** A process on another host cannot be checked and is treated as dead. */
export function isRunning({ host, pid, since }: ProcessMark): boolean {
  if (host !== hostname() || pid === process.pid) return false;
  try {
    process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    if ((error as NodeJS.ErrnoException).code !== "EPERM") return false;
  }
  return since === sinceOf(pid);
}

/** Reads field 22 of /proc/PID/stat. The fields follow the command name, which may contain spaces. */
function sinceOf(pid: number): string | null {
  try {
    const status = readFileSync(`/proc/${pid}/stat`, "utf8");
    return status.slice(status.lastIndexOf(")") + 2).split(" ")[19] ?? null;
  } catch {
    return null;
  }
}

/** The table of CPU times with which `.ci/run` ends. */
import { SUBJECTS, subjectOf } from "../scripts/subjects.ts";

export interface CpuTime {
  readonly seconds: number;
  readonly subject: string;
  /** A test file's path, or "SUBJECT: COMMAND" for a step. */
  readonly name: string;
}

/** The owner of the steps that every subject needs: the build, the downloads, and Vitest itself. */
const SHARED = "shared";
const OWNERS: readonly string[] = [...SUBJECTS, SHARED];

/** Reads lines of the form "SECONDS NAME", apart from comments. Throws if a line has another form. */
export function parseCpuTimes(text: string): CpuTime[] {
  const lines = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return lines.map((line) => {
    const [, seconds, name, owner] = /^ *(-?[\d.]+) +((?:([\w-]+): )?.+)$/.exec(line) ?? [];
    if (name === undefined) throw new Error(`not a CPU time: ${line}`);
    const subject = owner ?? subjectOf(name);
    if (!OWNERS.includes(subject)) throw new Error(`not the time of a subject: ${line}`);
    return { seconds: Number(seconds), subject, name };
  });
}

const sum = (times: readonly CpuTime[]): number =>
  times.reduce((total, { seconds }) => total + seconds, 0);

function comparison(name: string, now: number, stored: number): string {
  const share = stored > 0 ? `${Math.round((100 * now) / stored)}%` : "-";
  return `${now.toFixed(0).padStart(8)}${stored.toFixed(0).padStart(8)}${share.padStart(7)}  ${name}`;
}

/** Lists the times with the longest first, and then each subject that ran beside its stored time. */
export function formatCpuTimes(times: readonly CpuTime[], stored: readonly CpuTime[]): string {
  const ran = OWNERS.filter((owner) => times.some(({ subject }) => subject === owner));
  const total = (all: readonly CpuTime[], owners: readonly string[]): number =>
    sum(all.filter(({ subject }) => owners.includes(subject)));
  return [
    ...[...times]
      .sort((a, b) => b.seconds - a.seconds)
      .map(({ seconds, name }) => `${seconds.toFixed(2).padStart(8)}  ${name}`),
    "CPU seconds of each subject, and those of a full run in .ci/cpu-times.txt:",
    "     now  stored  share",
    ...ran.map((owner) => comparison(owner, total(times, [owner]), total(stored, [owner]))),
    comparison("total", sum(times), total(stored, ran)),
  ].join("\n");
}

/** Prints the CPU times in the logs that are its arguments, and compares each subject's with cpu-times.txt. */
import { readFileSync } from "node:fs";
import { formatCpuTimes, parseCpuTimes } from "./cpu-report.ts";

const read = (file: string | URL) => parseCpuTimes(readFileSync(file, "utf8"));

const scope =
  process.platform === "linux"
    ? "with the subprocesses that it waited for"
    : "but a file's subprocesses are only measured on Linux";
console.log(`CPU seconds of each test file and step, ${scope}:`);
const stored = read(new URL("cpu-times.txt", import.meta.url));
console.log(formatCpuTimes(process.argv.slice(2).flatMap(read), stored));

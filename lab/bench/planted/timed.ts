/** The CPU seconds that this process has used. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Returns the result of `run`, and the CPU seconds that it took. */
export function timed<Result>(run: () => Result): { result: Result; seconds: number } {
  const before = cpuSeconds();
  const result = run();
  return { result, seconds: cpuSeconds() - before };
}

/** Compares version numbers. */

/** True if a version such as `3.5.10` is older than another. */
export function isOlder(version: string, other: string): boolean {
  const parts = version.split(".").map((part) => Number.parseInt(part, 10));
  const differences = other.split(".").map((part, i) => (parts[i] ?? 0) - Number(part));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/** Returns `3.5` for `3.5.10`. */
export function minorOf(version: string): string {
  return version.split(".", 2).join(".");
}

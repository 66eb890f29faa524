/** Makes the stack of a failed test start in the user's file. */

const FRAME = /^\s+at /;
const FAST_CHECK = /[\\/]node_modules[\\/]fast-check[\\/]/;

/** Splits a stack into the lines of its message and its frames. */
function partsOf(stack = ""): { readonly head: string[]; readonly frames: string[] } {
  const lines = stack.split("\n");
  const end = lines.findLastIndex((line) => !FRAME.test(line)) + 1;
  return { head: lines.slice(0, end), frames: lines.slice(end) };
}

function fileOf(frame: string): string {
  const [, file = ""] =
    /^\s+at (?:async )?(?:.*? \()?(?:file:\/\/)?(.*):\d+:\d+\)?$/.exec(frame) ?? [];
  return file.replaceAll("\\", "/");
}

let ownFile: string | undefined;

/** This package runs as one bundle, or else from its sources, which also have tests. */
function isOwn(frame: string): boolean {
  ownFile ??= fileOf(partsOf(new Error().stack).frames[0] ?? "");
  const file = fileOf(frame);
  const root = ownFile.replace(/src\/api\/[^/]+$/, "");
  if (root === ownFile) return file === ownFile;
  return (
    file.startsWith(root) &&
    /^(src|extensions|entries)\/(?!.*\.test\.)/.test(file.slice(root.length))
  );
}

function usersOf(frames: readonly string[]): string[] {
  const kept = frames.filter((frame) => !isOwn(frame) && !FAST_CHECK.test(frame));
  // Built-in functions such as `Array.map` have no file.
  const first = kept.findIndex((frame) => !/^(node:|$)/.test(fileOf(frame)));
  return first < 0 ? [] : kept.slice(first);
}

/** Returns the frames from which the user's code has called this package. */
export function callerFrames(): string[] {
  return usersOf(partsOf(new Error().stack).frames);
}

/**
 * Removes the frames of this package and of fast-check from an error and its causes. An error that has no
 * others gets `origin`. A TypeError that starts in this package keeps its stack, because it may be a bug.
 */
export function withUserStack<Thrown>(thrown: Thrown, origin: readonly string[]): Thrown {
  const seen = new Set<unknown>();
  for (
    let error: unknown = thrown;
    error instanceof Error && !seen.has(error);
    error = error.cause
  ) {
    seen.add(error);
    const { head, frames } = partsOf(error.stack);
    if (error instanceof TypeError && isOwn(frames[0] ?? "")) continue;
    const kept = usersOf(frames);
    Reflect.set(error, "stack", [...head, ...(kept.length > 0 ? kept : origin)].join("\n"));
  }
  return thrown;
}

/** Wraps the predicate of a property, which fast-check calls long after the user has defined it. */
export function keepingUserStack<Args extends unknown[], Result>(
  run: (...args: Args) => Result,
): (...args: Args) => Result {
  const origin = callerFrames();
  return (...args) => {
    try {
      return run(...args);
    } catch (error) {
      throw withUserStack(error, origin);
    }
  };
}

/** Extracts the reason for a JVM's exit from its console output. */

const LONGEST = 1000;
const MAX_FRAMES = 6;
/** A thread in one of these frames is waiting normally. */
const WAITS =
  /Unsafe\.park|Object\.wait|Thread\.(sleep|yield)|kafkatrial\.Machine\.|java\.lang\.ref\./;

/**
 * Summarizes the output. From a thread dump, it keeps only the threads that may have blocked the
 * trial.
 */
export function reasonOfCrash(printed: string): string {
  const [reason = "", dump = ""] = printed.split(/^.*\nFull thread dump.*$/m);
  const suspects = dump.split("\n\n").flatMap((thread) => {
    const name = /^".*"/.exec(thread)?.[0];
    const frames = thread.match(/(?<=^\t)at .*/gm) ?? [];
    if (name === undefined || frames[0] === undefined || WAITS.test(frames[0])) return [];
    return [`${name} ${frames.slice(0, MAX_FRAMES).join(" ")}`];
  });
  return [reason.trim() || "no reason was logged", ...suspects].join("; ").slice(0, LONGEST);
}

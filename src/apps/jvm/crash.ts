/** Why a JVM has ended, from what it has printed itself. */

const LONGEST = 1000;
const FRAMES_TOLD = 6;
/** A thread that stands in one of these waits as it should. */
const WAITS =
  /Unsafe\.park|Object\.wait|Thread\.(sleep|yield)|kafkatrial\.Machine\.|java\.lang\.ref\./;

/** Of a thread dump only those threads are told that may have held up the trial. */
export function reasonOfCrash(printed: string): string {
  const [reason = "", dump = ""] = printed.split(/^.*\nFull thread dump.*$/m);
  const suspects = dump.split("\n\n").flatMap((thread) => {
    const name = /^".*"/.exec(thread)?.[0];
    const frames = thread.match(/(?<=^\t)at .*/gm) ?? [];
    if (name === undefined || frames[0] === undefined || WAITS.test(frames[0])) return [];
    return [`${name} ${frames.slice(0, FRAMES_TOLD).join(" ")}`];
  });
  return [reason.trim() || "it did not say why", ...suspects].join("; ").slice(0, LONGEST);
}

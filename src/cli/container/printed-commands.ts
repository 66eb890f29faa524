/** Makes the commands on a screen work for a user who needs `--container`. */
import { shellWord } from "../../campaign/shell-word.ts";
import { USE_CONTAINER } from "../../runtime/platform.ts";
import type { Io } from "../io.ts";

export const CONTAINER = "--container";

/** These talk to clients or to a served cluster on this machine's loopback interface. */
export const ON_LOOPBACK = ["serve", "fault", "rest", "kafka"];

/** The commands that run trials. */
const RUNS_TRIALS =
  /\bnpx trial (?=(run|campaign|replay|shrink|view|explain|odds|compare|worker) )/g;

/** Adds the flag to the commands that are printed in the container, because the user types them outside. */
export function inContainer(io: Io): Io {
  const withFlag = (text: string): string => text.replace(RUNS_TRIALS, `npx trial ${CONTAINER} `);
  return { ...io, out: (text) => io.out(withFlag(text)), err: (text) => io.err(withFlag(text)) };
}

/** Completes an error message that refers to the container with what to run instead. */
export function withWayOut(message: string, argv: readonly string[]): string {
  if (!message.includes(USE_CONTAINER)) return message;
  if (!ON_LOOPBACK.includes(argv[0] ?? ""))
    return `${message}\n\n  npx trial ${[CONTAINER, ...argv].map(shellWord).join(" ")}`;
  const wayOut = "Serve a scenario without it, and run your program yourself against that cluster";
  return `${message.replace(USE_CONTAINER, wayOut)}\n\n  npx trial serve`;
}

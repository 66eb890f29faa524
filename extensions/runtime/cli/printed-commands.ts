/** Makes the commands and the advice on a screen work for a user who needs `--container`. */

import { shellWord } from "../../../src/campaign/shell-word.ts";
import type { Io } from "../../../src/cli/io.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { IN_CONTAINER, LINUX_ENVIRONMENT, USE_CONTAINER } from "../platform.ts";

export const CONTAINER = "--container";

/** These talk to clients or to a served cluster on this machine's loopback interface. */
export const ON_LOOPBACK = ["serve", "fault", "rest", "kafka"];

/** The position of the command, or -1. Options that come before a command take no value. */
export const indexOfCommand = (words: readonly string[]): number =>
  words.findIndex((word) => !word.startsWith("-"));

/** The commands that run trials. */
const RUNS_TRIALS = new RegExp(
  `${TRIAL_COMMAND} (?=(run|campaign|replay|shrink|view|explain|odds|compare|worker) )`,
  "g",
);

/** What a screen can show only because of the container, and what to do about it. */
const HINTS: readonly (readonly [symptom: RegExp, hint: () => string])[] = [
  [
    /no such (scenario )?file|no (file|folder) |cannot find module|is not read|ENOENT/i,
    () =>
      `The container sees only ${process.env[IN_CONTAINER]}. KAFKA_TRIAL_MOUNT adds other folders.`,
  ],
  [
    /invalid ELF header/,
    () => `If node_modules was installed for macOS, run: ${TRIAL_COMMAND} --container exec npm ci`,
  ],
  [
    /ModuleNotFoundError|bin\/python[\d.]* is a broken link|env\/bin\/\S+ is a program for macOS/,
    () =>
      `The container uses the Python environment ${LINUX_ENVIRONMENT} in or above the application's folder. ` +
      `Install the requirements there: ${TRIAL_COMMAND} --container exec sh -c ` +
      `'python3 -m venv ${LINUX_ENVIRONMENT} && ${LINUX_ENVIRONMENT}/bin/pip install -r requirements.txt'`,
  ],
];

/**
 * For a command in the container. The user types the printed commands outside it, so they get the flag. Call
 * `finish` at the end, to print the hints that apply.
 */
export function inContainer(given: Io): { readonly io: Io; finish(): void } {
  const hints = new Set<string>();
  const adapt = (text: string): string => {
    const line = text.replace(/\s+/g, " ");
    for (const [symptom, hint] of HINTS) if (symptom.test(line)) hints.add(`\n${hint()}\n`);
    return text.replace(RUNS_TRIALS, `${TRIAL_COMMAND} ${CONTAINER} `);
  };
  return {
    io: { ...given, out: (text) => given.out(adapt(text)), err: (text) => given.err(adapt(text)) },
    finish: () => given.err([...hints].join("")),
  };
}

/** Completes an error message that refers to the container with what to run instead. */
export function withWayOut(message: string, argv: readonly string[]): string {
  if (!message.includes(USE_CONTAINER)) return message;
  if (!ON_LOOPBACK.includes(argv[indexOfCommand(argv)] ?? ""))
    return `${message}\n\n  ${TRIAL_COMMAND} ${[CONTAINER, ...argv].map(shellWord).join(" ")}`;
  const wayOut = "Serve a scenario without it, and run your program yourself against that cluster";
  return `${message.replace(USE_CONTAINER, wayOut)}\n\n  ${TRIAL_COMMAND} serve`;
}

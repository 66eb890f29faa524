/** Formats the output and the exits of applications. */

import type { ApplicationObservation } from "../../../apps/host/application-machine.ts";
import type { OutsideAsked } from "../../../apps/host/neighbors/http-outside.ts";
import type { Observation } from "../../../sim/index.ts";

const LONGEST = 240;
// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes begin with ESC
const COLOUR = /\u001b\[[\d;]*m/g;

/** A JSON log line from kafkajs. */
interface LibraryLine {
  readonly level: string;
  readonly logger: string;
  readonly message: string;
  readonly error?: string;
}

function isLibraryLine(text: string): boolean {
  return text.startsWith('{"level":"') && text.includes('"logger":"kafkajs"');
}

export function printedWords(text: string): string {
  const whole = isLibraryLine(text) ? libraryWords(text) : text.replace(COLOUR, "");
  return whole.length > LONGEST ? `${whole.slice(0, LONGEST - 3)}...` : whole;
}

function libraryWords(text: string): string {
  try {
    const { level, logger, message, error } = JSON.parse(text) as LibraryLine;
    return `${logger} ${level}: ${message}${error === undefined ? "" : `: ${error}`}`;
  } catch {
    return text;
  }
}

/** Returns the mark and text for the short log, or null if the observation gets no line. */
export function applicationWords(
  observation: Observation,
): readonly [mark: string, description: string] | null {
  const fact = observation as ApplicationObservation;
  switch (fact.kind) {
    case "ApplicationPrinted":
      return ['"', printedWords(fact.text)];
    case "ApplicationExited":
      return ["#", `exits with ${fact.code}${fact.reason === null ? "" : `: ${fact.reason}`}`];
    default:
      return null;
  }
}

const STACK_FRAME = /^\s+at .+:\d+\)?$/;

/**
 * Formats an application's own output, failures and outgoing calls for a narrative. Omits library
 * logs and stack frames.
 */
export function ownWords(observation: Observation, name: string): string | null {
  const fact = observation as ApplicationObservation | OutsideAsked;
  if (fact.kind === "OutsideAsked") {
    const asked = `${fact.client} calls ${fact.what} ${printedWords(fact.body)}`.trimEnd();
    return `${asked}: done${fact.lost ? ", but the response is lost" : ""}`;
  }
  if (fact.kind === "ApplicationPrinted") {
    const isOfOthers = isLibraryLine(fact.text) || STACK_FRAME.test(fact.text);
    return isOfOthers ? null : `${name} prints: ${printedWords(fact.text)}`;
  }
  if (fact.kind !== "ApplicationExited" || fact.reason === null) return null;
  return `${name} exits with ${fact.code}: ${fact.reason}`;
}

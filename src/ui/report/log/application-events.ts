/** Formats the output and the exits of applications. */

import type { Observation } from "../../../sim/index.ts";
import type {
  ApplicationObservation,
  OutsideAsked,
} from "../../../trial/applications/observations.ts";

const LONGEST = 240;
// biome-ignore lint/suspicious/noControlCharactersInRegex: color codes begin with ESC
const COLOR = /\u001b\[[\d;]*m/g;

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

export function formatPrinted(text: string): string {
  const whole = isLibraryLine(text) ? formatLibraryLine(text) : text.replace(COLOR, "");
  return whole.length > LONGEST ? `${whole.slice(0, LONGEST - 3)}...` : whole;
}

function formatLibraryLine(text: string): string {
  try {
    const { level, logger, message, error } = JSON.parse(text) as LibraryLine;
    return `${logger} ${level}: ${message}${error === undefined ? "" : `: ${error}`}`;
  } catch {
    return text;
  }
}

/** Returns the mark and text for the short log, or null if the observation gets no line. */
export function describeApplicationEvent(
  observation: Observation,
): readonly [mark: string, description: string] | null {
  const fact = observation as ApplicationObservation;
  switch (fact.kind) {
    case "ApplicationPrinted":
      return ['"', formatPrinted(fact.text)];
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
export function narrateApplicationEvent(observation: Observation, name: string): string | null {
  const fact = observation as ApplicationObservation | OutsideAsked;
  if (fact.kind === "OutsideAsked") {
    const asked = `${fact.client} calls ${fact.what} ${formatPrinted(fact.body)}`.trimEnd();
    return `${asked}: done${fact.lost ? ", but the response is lost" : ""}`;
  }
  if (fact.kind === "ApplicationPrinted") {
    const isOfOthers = isLibraryLine(fact.text) || STACK_FRAME.test(fact.text);
    return isOfOthers ? null : `${name} prints: ${formatPrinted(fact.text)}`;
  }
  if (fact.kind !== "ApplicationExited" || fact.reason === null) return null;
  return `${name} exits with ${fact.code}: ${fact.reason}`;
}

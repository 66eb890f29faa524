/** Collects the errors that one incarnation of a Kafka process prints, each with its stack trace. */

export interface LoggedError {
  /** The simple name of the class that logged it, or empty if the JVM printed it. */
  readonly logger: string;
  /** The rest of the first line. */
  readonly message: string;
  /** The lines that follow it: an exception, its frames and its causes. */
  readonly trace: string[];
}

/** The level, the last part of the logger's name, and the message. */
export const LOG_ENTRY = /^(TRACE|DEBUG|INFO|WARN|ERROR|FATAL) (?:([A-Z]\S*|logger) )?(.*)/;
/** The JVM prints this for a thread without an exception handler. */
const UNHANDLED = /^(Exception in thread ".*?") (.*)/;
const EXCEPTION = /^(?:Caused by: )?((?:[\w$]+\.)+[\w$]+(?:: .*)?)$/;
const KAFKA_FRAME = /^\s+(at (?:kafka|org\.apache\.kafka)\..*\))/;
/** A failed `assert` of Java or Scala, wherever a line names it. */
export const ASSERTION = /\bjava\.lang\.AssertionError\b/;
const MAX_FRAMES = 3;
const MAX_LINE = 300;

export class ErrorLog {
  /** The most recent error, or null if there has been none. */
  last: LoggedError | null = null;
  /** The most recent entry of any level that has a stack trace. */
  lastWithTrace: LoggedError | null = null;
  #open: LoggedError | null = null;
  readonly #levels: readonly string[];

  /** Entries at these levels count as errors. */
  constructor(levels: readonly string[] = ["ERROR", "FATAL"]) {
    this.#levels = levels;
  }

  /** Returns the error that this line starts, if any. Later lines add to its trace. */
  add(line: string): LoggedError | null {
    const [, level, logger = "", message = ""] = LOG_ENTRY.exec(line) ?? [];
    const [, thread, exception = ""] = UNHANDLED.exec(line) ?? [];
    if (thread !== undefined) this.#open = { logger, message: thread, trace: [exception] };
    else if (level !== undefined) this.#open = { logger, message, trace: [] };
    else {
      this.#open ??= { logger, message, trace: [] };
      this.#open.trace.push(line);
      if (KAFKA_FRAME.test(line)) this.lastWithTrace = this.#open;
    }
    // A failed assertion is an error at any log level.
    const isError =
      thread !== undefined || this.#levels.includes(level ?? "") || ASSERTION.test(line);
    if (!isError || this.last === this.#open) return null;
    this.last = this.#open;
    return this.last;
  }
}

/** Returns the innermost exception, or "" if there is none, and its first Kafka frames. */
export function rootCauseOf({ trace }: LoggedError): { exception: string; frames: string[] } {
  let exception = "";
  let frames: string[] = [];
  let isNewCause = false;
  for (const line of trace) {
    const cause = EXCEPTION.exec(line)?.[1];
    if (cause !== undefined && (exception === "" || line.startsWith("Caused by: "))) {
      exception = cause;
      isNewCause = true;
    }
    const frame = KAFKA_FRAME.exec(line)?.[1];
    if (frame === undefined) continue;
    // A cause without Kafka frames of its own keeps those of the exception that wraps it.
    if (isNewCause) frames = [];
    isNewCause = false;
    frames.push(frame);
  }
  return { exception: exception.slice(0, MAX_LINE), frames: frames.slice(0, MAX_FRAMES) };
}

/** Returns one line with the message, the root cause, and the first Kafka frames. */
export function describeError(error: LoggedError): string {
  const { exception, frames } = rootCauseOf(error);
  const summary = error.message.slice(0, MAX_LINE).trim();
  if (exception === "") return summary;
  return [`${summary.replace(/[.:]$/, "")}:`, exception, ...frames].join(" ");
}

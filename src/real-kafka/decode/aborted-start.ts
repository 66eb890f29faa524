/**
 * A ZooKeeper-mode broker that fails to start closes an acceptor that never opened its socket. It logs the
 * resulting NullPointerException and goes on with its shutdown, so that is not a failure of its own.
 */
import { LOG_ENTRY } from "./error-log.ts";

const FAILED_START = "Fatal error during KafkaServer startup";
const UNOPENED_ACCEPTOR = /^ERROR DataPlaneAcceptor .*Acceptor\.serverChannel\(\)" is null/;

/** Returns a function that takes each line of a node's log, and is true for the lines of that error. */
export function watchAbortedStarts(): (line: string) => boolean {
  let hasJustFailed = false;
  let isInError = false;
  return (line) => {
    if (!LOG_ENTRY.test(line)) return isInError;
    isInError = hasJustFailed && UNOPENED_ACCEPTOR.test(line);
    // The main class logs the failure again when the process exits.
    if (line.startsWith("ERROR Kafka$ ")) hasJustFailed = false;
    else hasJustFailed ||= line.includes(FAILED_START);
    return isInError;
  };
}

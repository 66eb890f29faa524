/**
 * Parses a fault given as short text, such as `kill leader(orders-0)`, or as the fields of a
 * scenario file.
 */
import { parse } from "yaml";
import type { Fault } from "../../../src/faults/plan.ts";
import { readFault } from "../../../src/faults/schema.ts";
import { orElse } from "../../../src/util/or-else.ts";

/** An invalid fault description. */
export class FaultTextError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "FaultTextError";
  }
}

/** Parses a fault's short form. `duration` is a value such as `10s`. Throws FaultTextError. */
export function readFaultText(text: string, duration?: string): Fault {
  const words = /^\s*([a-z-]+)\s+(.+)$/s.exec(text);
  const written: unknown =
    words === null ? fields(text) : { [words[1] as string]: (words[2] as string).trim() };
  return checkedFault(written, duration);
}

function fields(text: string): unknown {
  return orElse(() => parse(text), text);
}

/**
 * Validates a fault given as scenario fields. It has no start time because it is injected
 * immediately.
 */
export function checkedFault(written: unknown, duration?: string): Fault {
  if (typeof written !== "object" || written === null) {
    throw new FaultTextError(
      `expected a fault such as "kill leader(orders-0)", found ${JSON.stringify(written)}`,
    );
  }
  const read = readFault({
    at: "0s",
    ...written,
    ...(duration === undefined ? {} : { for: duration }),
  });
  if ("fault" in read) return read.fault;
  throw new FaultTextError(read.problems.map(({ message }) => message).join("; "));
}

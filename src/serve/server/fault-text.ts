/** A fault as people say it: `kill leader(orders-0)`, or with all its fields as a scenario file has it. */
import { parse } from "yaml";
import type { Fault } from "../../faults/plan.ts";
import { readFault } from "../../faults/schema.ts";

/** What is wrong with a fault that somebody asked for. */
export class FaultTextError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "FaultTextError";
  }
}

/** `duration` such as `10s`. Throws FaultTextError. */
export function readFaultText(text: string, duration?: string): Fault {
  const words = /^\s*([a-z-]+)\s+(.+)$/s.exec(text);
  const written: unknown =
    words === null ? fields(text) : { [words[1] as string]: (words[2] as string).trim() };
  return checkedFault(written, duration);
}

function fields(text: string): unknown {
  try {
    return parse(text);
  } catch {
    return text;
  }
}

/** The fields of a scenario's fault, without a time: it strikes now. */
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

/** Parses a request to inject errors, such as `produce`, `NOT_ENOUGH_REPLICAS`, 3 times. */

import { REFUSABLE } from "../../../src/cluster/wire/index.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { Refusal } from "../../../src/trial/outside-clients.ts";
import { suggestion } from "../../../src/util/nearest.ts";
import { FaultTextError } from "./fault-text.ts";

const MOST_TIMES = 1_000_000;

/** Throws FaultTextError. */
export function readRefusal(api: string, error: string, times = 1): Refusal {
  if (!REFUSABLE.has(api)) {
    throw new FaultTextError(
      `cannot refuse requests of type "${api}".${suggestion(api, [...REFUSABLE.keys()])}`,
    );
  }
  const errorCode = new Map<string, number>(Object.entries(ErrorCode)).get(error);
  if (errorCode === undefined) {
    throw new FaultTextError(
      `unknown error "${error}".${suggestion(error, Object.keys(ErrorCode))}`,
    );
  }
  if (!Number.isInteger(times) || times < 1 || times > MOST_TIMES) {
    throw new FaultTextError(`times: expected a number from 1 to ${MOST_TIMES}, found ${times}`);
  }
  return { refuse: api, errorCode, times };
}

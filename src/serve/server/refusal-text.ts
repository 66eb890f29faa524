/** An error that clients are to get, as people say it: `produce`, `NOT_ENOUGH_REPLICAS`, three times. */

import { REFUSABLE } from "../../cluster/wire/index.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { Refusal } from "../../trial/outside-clients.ts";
import { suggestion } from "../../util/nearest.ts";
import { FaultTextError } from "./fault-text.ts";

const MOST_TIMES = 1_000_000;

/** Throws FaultTextError. */
export function readRefusal(api: string, error: string, times = 1): Refusal {
  if (!REFUSABLE.has(api)) {
    throw new FaultTextError(
      `no requests "${api}" to refuse.${suggestion(api, [...REFUSABLE.keys()])}`,
    );
  }
  const errorCode = new Map<string, number>(Object.entries(ErrorCode)).get(error);
  if (errorCode === undefined) {
    throw new FaultTextError(`no error "${error}".${suggestion(error, Object.keys(ErrorCode))}`);
  }
  if (!Number.isInteger(times) || times < 1 || times > MOST_TIMES) {
    throw new FaultTextError(`times: expected a number from 1 on, found ${times}`);
  }
  return { refuse: api, errorCode, times };
}

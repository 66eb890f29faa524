/** Lets a `reject-requests` fault decide whether a database or a mock carries out a request. */
import type { RequestOffered } from "../../../../src/faults/kinds/requests.ts";
import type { ProcessContext } from "../../../../src/sim/index.ts";

/** The message of a database's error. */
export const REJECTED = "rejected by a fault of the trial";

export function isRejected(context: ProcessContext, request: string | null): boolean {
  let result = false;
  const reject = (): void => {
    result = true;
  };
  context.observeStep<RequestOffered>({ kind: "RequestOffered", request, reject });
  return result;
}

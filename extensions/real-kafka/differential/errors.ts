/** Maps error codes to the names that Kafka's side uses. */
import { ErrorCode } from "../../../src/protocol/errors.ts";

const NAMES = new Map<number, string>(
  Object.entries(ErrorCode).map(([name, code]) => [code as number, name]),
);

export function formatError(errorCode: number): string {
  return errorCode === ErrorCode.NONE ? "ok" : (NAMES.get(errorCode) ?? String(errorCode));
}

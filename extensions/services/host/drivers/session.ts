/** What a remote producer or consumer needs from the driver process that hosts it. */
import type { Finding } from "../../../../src/checks/finding.ts";
import type { LibraryCheck } from "../../../../src/checks/library-polls.ts";
import { KafkaClientError } from "../../../../src/model/clients/api.ts";
import { FatalClientError } from "../../../../src/model/clients/errors.ts";
import type { ClientLibrary } from "../../../../src/scenario/clients/clients-schema.ts";
import type { ProcessContext } from "../../../../src/sim/index.ts";
import type { JoinResult } from "../../../../src/workloads/history-recorder.ts";
import type { DriverLink } from "./link.ts";
import type { DriverError } from "./messages.ts";
import type { ClientTraffic } from "./traffic.ts";

/** Receives the results of the checks that only a driver's messages allow. */
export interface LibraryResults {
  readonly joins: JoinResult[];
  report(finding: Finding): void;
  /** Records that a check was skipped for `reason`, or that it was evaluated if `reason` is null. */
  record(check: LibraryCheck, reason: string | null): void;
}

export interface DriverSession extends LibraryResults {
  readonly context: ProcessContext;
  /** Undefined for a user's driver. */
  readonly library: ClientLibrary | undefined;
  readonly link: DriverLink;
  readonly traffic: ClientTraffic;
  /** Creates the library's client. The trial is inconclusive if that fails. */
  open(op: "producer" | "consumer", config: object, topics?: readonly string[]): void;
}

export function clientErrorOf({
  code,
  message,
  recovery,
  definite,
}: DriverError): KafkaClientError {
  if (recovery === "close") return new FatalClientError(code, message ?? code, definite === true);
  return new KafkaClientError(code, message ?? code, definite === true);
}

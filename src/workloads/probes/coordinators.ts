/** Probes of the requests about a group and a transactional ID that do not exist. */
import { type Admin, KafkaClientError } from "../../model/clients/api.ts";
import { ClientErrorCode } from "../../model/clients/errors.ts";
import type { Flow, ProcessContext } from "../../sim/index.ts";
import { type RealRelease, supports } from "../older-releases.ts";
import { type Case, report } from "./prober.ts";

const ABSENT = "probe-absent";

export function* probeCoordinators(
  context: ProcessContext,
  { groups, transactions }: Admin,
  release: RealRelease,
): Flow<void> {
  const partitions = [{ topic: ABSENT, partition: 0 }];
  const cases: Case<Flow<unknown>>[] = [
    ["DeleteGroups", groups.delete(ABSENT), "GROUP_ID_NOT_FOUND"],
    ["OffsetDelete", groups.deleteOffsets(ABSENT, partitions), "GROUP_ID_NOT_FOUND"],
  ];
  if (supports(release, "DescribeTransactions"))
    cases.push([
      "DescribeTransactions",
      transactions.describe(ABSENT),
      "TRANSACTIONAL_ID_NOT_FOUND",
    ]);
  for (const [api, request, expected] of cases) {
    let outcome = "NONE";
    try {
      yield* request;
    } catch (error) {
      if (!(error instanceof KafkaClientError) || error.code === ClientErrorCode.TIMEOUT)
        throw error;
      outcome = error.code;
    }
    report(context, `${api} with an unknown ID`, outcome, [expected].flat());
  }
}

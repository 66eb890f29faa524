/** Passes the failures of a real process to KafkaStaysUp. */
import type { ResponseBody } from "../../../src/protocol/apis.ts";
import type { Micros, SimNode } from "../../../src/sim/index.ts";
import type { Circumstances } from "../checks/failure-watcher.ts";
import type { RealChecks } from "../checks/real-checks.ts";
import { senderOf } from "../decode/controller-requests.ts";
import { unreadableBuild } from "../decode/probe-reports.ts";
import { hasServerError, startsWithServerError } from "../decode/server-errors.ts";
import type { Watcher } from "../nodes/real-machine.ts";

/** The part of a watcher that reports UNKNOWN_SERVER_ERROR. */
function serverErrors(
  node: () => SimNode,
  checks: () => RealChecks | null,
  watcher: Watcher,
  now: () => Micros,
): Pick<Watcher, "requested" | "responded" | "served"> {
  const arrivals = new WeakMap<object, Micros>();
  const report = (api: string, circumstances?: Circumstances) =>
    checks()?.failures.sentServerError(node(), api, circumstances);
  return {
    requested: (request) => {
      watcher.requested?.(request);
      arrivals.set(request, now());
    },
    responded: (request, response) => {
      watcher.responded?.(request, response);
      if (!hasServerError(response)) return;
      if (checks()?.known.hasLostSession(node(), request.api, arrivals.get(request) ?? now()))
        return;
      if (request.api === "SyncGroup") return report(request.api, { group: request.body.groupId });
      if (request.api !== "AlterPartitionReassignments") return report(request.api);
      const results = response as ResponseBody[typeof request.api];
      report(request.api, checks()?.known.ofReassignment(request.body, results));
    },
    served: (message, request) => {
      watcher.served?.(message, request);
      if (!startsWithServerError(message)) return;
      report(message.type.replace(".response", ""), { caller: request ? senderOf(request) : -1 });
    },
  };
}

/** Extends a watcher to report failures of the process, and of the probe. */
export function withFailures(
  node: () => SimNode,
  checks: () => RealChecks | null,
  watched: Watcher,
  now: () => Micros,
): Watcher {
  let isFound = false;
  return {
    ...watched,
    reported: (report) => {
      if (report.kind === "found") isFound = true;
      checks()?.failures.reported(node(), report);
      watched.reported(report);
    },
    listening: () => {
      if (isFound || node().group === "zookeeper") return;
      throw unreadableBuild("no shutdown hook of kafka.Kafka refers to a kafka.server.Server");
    },
    turnEnded: () => {
      checks()?.failures.turnEnded(node());
      watched.turnEnded();
    },
    ...serverErrors(node, checks, watched, now),
  };
}

/** Finds the outages of ZooKeeper's own clients, by the rules for a producer's sends. */
import type { SessionHistory, ZnodeCall } from "../../../observe/history/znodes.ts";
import type { Micros } from "../../../sim/index.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import { ZOOKEEPER } from "./outages.ts";
import { WriteStalls } from "./write-stalls.ts";

type Step = readonly [at: Micros, step: "sent" | "acknowledged" | "failed" | "abandoned"];

/** A session's requests are answered in order, so its reads and writes are out together. */
export function sessionStalls(
  sessions: readonly SessionHistory[],
  watch: ClusterWatch,
  settledAt: Micros,
  endedAt: Micros,
): WriteStalls {
  const last = new Map(
    sessions.flatMap(({ client, calls }) => calls.slice(-1).map((call) => [client, call])),
  );
  // The trial goes on waiting for a client whose last request has no reply.
  const unanswered = [...last].filter(([, { reply }]) => reply === null);
  const end = unanswered.length > 0 ? endedAt : settledAt;
  const clients = [...new Set(sessions.map(({ client }) => client))];
  const stalls = new WriteStalls(clients, [ZOOKEEPER], watch);
  const steps = sessions.flatMap(({ client, calls }) => {
    const exits = watch.stopsOf(client).filter(({ state }) => state === "down");
    return calls
      .flatMap((call) => stepsOf(call, exits.find(({ at }) => at >= call.sentAt)?.at))
      .map(([at, step]) => ({ at, step, client: clients.indexOf(client) }));
  });
  for (const [client, { failedAt }] of unanswered)
    if (failedAt !== undefined)
      steps.push({ at: failedAt, step: "sent", client: clients.indexOf(client) });
  for (const { at, step, client } of steps.sort((a, b) => a.at - b.at))
    if (at <= end) stalls[step](client, 0, at);
  stalls.finish(end);
  return stalls;
}

function stepsOf({ sentAt, reply, failedAt }: ZnodeCall, exitedAt: Micros | undefined): Step[] {
  const sent: Step = [sentAt, "sent"];
  if (reply !== null) return [sent, [reply.at, "acknowledged"]];
  if (failedAt !== undefined) return [sent, [failedAt, "failed"]];
  return exitedAt === undefined ? [sent] : [sent, [exitedAt, "abandoned"]];
}

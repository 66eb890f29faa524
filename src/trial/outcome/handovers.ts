/** Explains the wait for a new leader's followers after a rollout has shut the former leader down. */
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Micros } from "../../sim/index.ts";
import type { ClusterWatch } from "./cluster-watch.ts";
import type { Stall } from "./stall.ts";
import { type WaitChain, wait } from "./wait-for.ts";

/** The client's partition, followed by that of its coordinator if it has one. */
function partitionsOf({ of, client, partition }: Stall, at: Micros, watch: ClusterWatch): string[] {
  const id =
    of === "writes"
      ? watch.transactions.idOf(client)
      : watch.groups.claimAt(client, partition, at) && client;
  const home = id && watch.homeOf(of === "writes" ? TRANSACTIONS_TOPIC : OFFSETS_TOPIC, id);
  return home ? [partition, home] : [partition];
}

/** Returns the times at which `handoverChain` can change. */
export function boundsOfHandovers(stall: Stall, watch: ClusterWatch): Micros[] {
  if (watch.shutdowns.length === 0) return [];
  return partitionsOf(stall, stall.from, watch)
    .flatMap((name) => watch.stalls.of(name))
    .flatMap(({ from, to, isFirstOfTerm }) => (isFirstOfTerm ? [from, to] : []));
}

/** Returns null unless a leader that such a shutdown elected was seen to wait for its first commit at `at`. */
export function handoverChain(stall: Stall, at: Micros, watch: ClusterWatch): WaitChain | null {
  for (const name of partitionsOf(stall, at, watch)) {
    const stuck = watch.stalls.of(name).find(({ from, to }) => from <= at && at < to);
    if (stuck?.isFirstOfTerm !== true) continue;
    const states = watch.statesOf(name).filter((state) => state.at <= at);
    const leader = states.at(-1)?.leader ?? -1;
    const before = states.findLastIndex((state) => state.leader !== leader);
    const former = brokerName(states[before]?.leader ?? -1);
    if (!isShutDown(former, states[before + 1]?.at ?? 0, watch)) continue;
    const [node, followers] = [brokerName(leader), stuck.behind.map(brokerName)];
    const role = name === stall.partition ? "leader" : "coordinator";
    return {
      root: { kind: "down", nodes: [former], description: `the rollout shut down ${former}` },
      waits: [
        wait("leader", [node], `waited for the new ${role} ${node}`),
        wait("isr", followers, "waited for its followers to start fetching"),
      ],
    };
  }
  return null;
}

/** True from the time at which the rollout begins to shut a server down until it runs again. */
function isShutDown(server: string, at: Micros, watch: ClusterWatch): boolean {
  const shutdown = watch.shutdowns.findLast((one) => one.server === server && one.at <= at);
  if (shutdown === undefined) return false;
  const exit = watch.stopsOf(server).find((stop) => stop.at >= shutdown.at);
  return exit === undefined || watch.restartAfter(server, exit) >= at;
}

/** Probes of ZooKeeper's operations, under a znode that nobody else uses. */
import type { MultiOp, ZooKeeperClient } from "../../model/zookeeper/client-api.ts";
import type { ZkCode } from "../../model/zookeeper/txn.ts";
import type { Flow, ProcessContext } from "../../sim/index.ts";
import { codeName } from "../zookeeper-tools.ts";
import { report } from "./prober.ts";

type Case = readonly [what: string, Flow<{ readonly code: ZkCode }>, keyof typeof ZkCode];

/** After these, the state of the znodes is unknown. */
const INTERRUPTED = ["CONNECTIONLOSS", "SESSIONEXPIRED", "SESSIONMOVED"];

/** Returns the error that ended the probes early, or null. */
export function* probeZnodes(
  context: ProcessContext,
  client: ZooKeeperClient,
): Flow<string | null> {
  const root = `/probe-${client.sessionId}`;
  const [child, absent] = [`${root}/child`, `${root}/absent`];
  const create: MultiOp = { op: "create", path: absent, data: "", mode: "persistent" };
  const check = (path: string, version: number): MultiOp => ({ op: "check", path, version });
  const watcher = (): void => {};
  const cases: Case[] = [
    ["create without a parent", client.create(child, "", "persistent"), "NONODE"],
    ["create", client.create(root, "", "persistent"), "OK"],
    ["second create", client.create(root, "", "persistent"), "NODEEXISTS"],
    ["create with a malformed path", client.create(`${root}//a`, "", "persistent"), "BADARGUMENTS"],
    ["create of an ephemeral znode", client.create(child, "", "ephemeral"), "OK"],
    [
      "create under an ephemeral znode",
      client.create(`${child}/a`, "", "persistent"),
      "NOCHILDRENFOREPHEMERALS",
    ],
    // It is left for the end of the session to delete.
    ["create of a second ephemeral znode", client.create(`${root}-own`, "", "ephemeral"), "OK"],
    ["setData", client.setData(child, "a", 0), "OK"],
    ["setData with a stale version", client.setData(child, "b", 0), "BADVERSION"],
    ["multi with a stale version", client.multi([create, check(child, 0)]), "BADVERSION"],
    ["multi that checks a missing znode", client.multi([check(absent, 0), create]), "NONODE"],
    ["sync", client.sync(root), "OK"],
    ["getChildren after a failed multi", client.getChildren(absent), "NONODE"],
    ["delete of a missing znode", client.delete(absent, -1), "NONODE"],
    ["delete of the root", client.delete("/", -1), "BADARGUMENTS"],
    ["delete of a parent", client.delete(root, -1), "NOTEMPTY"],
    ["delete with a stale version", client.delete(child, 0), "BADVERSION"],
    ["getData", client.getData(child, watcher), "OK"],
    ["getChildren", client.getChildren(child, watcher), "OK"],
    ["delete", client.delete(child, 1), "OK"],
    ["delete of a former parent", client.delete(root, 0), "OK"],
  ];
  for (const [what, request, expected] of cases) {
    const outcome = codeName((yield* request).code);
    if (INTERRUPTED.includes(outcome)) return outcome;
    report(context, `ZooKeeper's ${what}`, outcome, [expected]);
  }
  return null;
}

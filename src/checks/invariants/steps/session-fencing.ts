/** The part of ZnodeWritesSerialize about sessions that have moved or are closing [SES-5, SES-6]. */
import type { Txn } from "../../../model/zookeeper/txn.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { failure } from "../../problem.ts";
import type { CheckContext } from "../invariant.ts";
import { evaluate } from "./step-rule.ts";

/** What a leader has decided about sessions since it started to serve. */
class Term {
  readonly closing = new Set<number>();
  /** The server that each session last connected to. A new leader learns that from the first request. */
  readonly owners = new Map<number, number>();
}

export function watchSessionFencing({ observers, check }: CheckContext): void {
  const rule = check("ZnodeWritesSerialize");
  const terms = new Map<number, Term>();
  const termOf = (node: number): Term => getOrCreate(terms, node, () => new Term());
  observers.on("ZkLeaderServing", (_serving, node) => void terms.delete(node));
  observers.onStep("ZkSessionRevalidated", ({ session, via, isValid }, node, at) => {
    if (!isValid) return;
    const { closing, owners } = termOf(node);
    owners.set(session, via);
    const problem = `the leader let ${textOf(session)} continue on server ${via}, although it had started to close it`;
    evaluate(rule, at, failure("closing-session", closing.has(session) ? problem : null));
  });
  observers.onStep("ZkTxnPrepared", ({ session, via, txn }, node, at) => {
    const { closing, owners } = termOf(node);
    if (txn.type === "closeSession") closing.add(session);
    if (txn.type === "createSession") closing.delete(session);
    if (!isAcceptedWrite(txn) && txn.type !== "createSession") return;
    const owner = getOrCreate(owners, session, () => via);
    if (txn.type === "createSession") return;
    const accepted = `the leader accepted a write of ${textOf(session)}`;
    if (closing.has(session))
      rule.fail(at, failure("closing-session", `${accepted}, although it had started to close it`));
    const moved = `${accepted} from server ${via}, although the session had moved to server ${owner}`;
    evaluate(rule, at, failure("moved-session", owner === via ? null : moved));
  });
}

function isAcceptedWrite(txn: Txn): boolean {
  if (txn.type === "multi") return txn.txns.some(isAcceptedWrite);
  return "path" in txn;
}

function textOf(session: number): string {
  return `session 0x${session.toString(16)}`;
}

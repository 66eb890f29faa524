/** The step rule for a transaction coordinator's periodic search for timed-out transactions. */

import { failure } from "../../problem.ts";
import type { Invariants } from "../invariant.ts";
import { stepRule } from "./step-rule.ts";

export const TRANSACTION_TIMEOUT_STEPS = {
  guarantees: {
    OverdueTransactionsAborted: {
      ...stepRule(
        "A coordinator's periodic check aborts exactly the transactions that have been open for longer than their timeout.",
        "[TXN-30]",
      ),
      modelOnly: "that no transaction is aborted before its timeout",
    },
  },
  watch({ observers, check }) {
    const rule = check("OverdueTransactionsAborted");
    observers.onStep("TransactionTimeoutChecked", (step, _node, at) => {
      const { broker, transactionalId, ageMs, timeoutMs, isAborted } = step;
      if (rule.holds(isAborted === ageMs > timeoutMs)) return;
      const problem = `broker ${broker} ${isAborted ? "aborted" : "kept"} the transaction of ${transactionalId} after ${ageMs} ms, with a timeout of ${timeoutMs} ms`;
      rule.fail(at, failure(isAborted ? "early" : "late", problem));
    });
  },
} satisfies Invariants;

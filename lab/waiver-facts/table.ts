/**
 * The facts of every waiver. A waiver without an entry does not compile. In the entries, `s` holds the
 * slots of a sentence, `t` is the trial's evidence, and `e` is an event.
 */

import type { WaiverId } from "../../src/checks/waivers/table.ts";
import { CONSUMER_FACTS, lostRecords } from "./consumers.ts";
import { CONTROLLER_FACTS } from "./controllers.ts";
import { GROUP_FACTS } from "./groups.ts";
import { PRODUCER_FACTS } from "./producers.ts";
import { REPLICATION_FACTS } from "./replication.ts";
import { ROLLOUT_FACTS } from "./rollouts.ts";
import {
  anywhere,
  holds,
  type Sentences,
  type Slots,
  type Test,
  type WaiverFacts,
} from "./statement.ts";
import { TRANSACTION_FACTS } from "./transactions.ts";

/** Tests the slot `text`, which quotes the sentence of the waiver for a loss. */
const quotesLoss: Test = ({ text, log }, t) =>
  Object.values<WaiverFacts>({ ...REPLICATION_FACTS, ...CONTROLLER_FACTS }).some(({ because }) =>
    holds(because, text, t, { log }),
  );

const AFTER_LOSS: Sentences = {
  "offsets {first} to {last} of {log} were <replaced|committed by stale leader {broker} and lost> at {at} ({word}): {text}":
    (s, t) => {
      const { log, broker, at } = s;
      const isDated = (
        ["BecameLeader", "HighWatermarkMoved", "LogLoaded", "LogAppended"] as const
      ).some((kind) => t.has(kind, { log, at }));
      return (
        s.first <= s.last &&
        isDated &&
        t.has("HighWatermarkMoved", { log, broker }, (e) => e.to > s.last) &&
        quotesLoss(s, t)
      );
    },
};

function extended({ reason, because }: WaiverFacts, more: Sentences): WaiverFacts {
  return { reason, because: { ...because, ...more } };
}

export const WAIVER_FACTS: { readonly [Id in WaiverId]: WaiverFacts } = {
  ...REPLICATION_FACTS,
  ...CONTROLLER_FACTS,
  ...PRODUCER_FACTS,
  ...CONSUMER_FACTS,
  ...TRANSACTION_FACTS,
  ...GROUP_FACTS,
  ...ROLLOUT_FACTS,
  "two-histories": extended(REPLICATION_FACTS["two-histories"], { "{text}": quotesLoss }),
  "log-replaced": extended(CONSUMER_FACTS["log-replaced"], AFTER_LOSS),
  "members-forgotten": {
    // An unread partition is in another topic than the loss.
    reason: (s, t) =>
      s.log?.startsWith("__consumer_offsets") !== false
        ? lostRecords(s, t)
        : t.has(
            "BecameLeader",
            {},
            ({ log = "" }) =>
              log.startsWith("__consumer_offsets") && lostRecords({ log } as Slots, t),
          ),
    because: AFTER_LOSS,
  },
  "transactions-torn": {
    reason: anywhere((_s, t) => {
      const appends = t
        .all("LogAppended")
        .filter(
          (e) =>
            e.batch.isTransactional ||
            e.topic === t.scenario.streams?.from ||
            e.topic === "__transaction_state",
        );
      return [...new Set(appends.map(({ log }) => log))].some((log) =>
        lostRecords({ log } as Slots, t),
      );
    }),
    because: AFTER_LOSS,
  },
};

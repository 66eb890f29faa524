/** The facts of the waivers for records that consumers skipped or read again. */
import {
  anywhere,
  either,
  explains,
  holds,
  type Sentences,
  saw,
  type Test,
  type WaiverFacts,
} from "./statement.ts";

const MOVES: Sentences = {
  "consumer {consumer} was reset to <|the {word} >offset {to} at {at}": saw(
    "ConsumerReset",
    (e, s) => e.isByTime || e.strategy === s.word,
  ),
  "consumer {consumer} detected a truncation below its position {offset} at {at}": saw(
    "TruncationDetected",
    (e, s) => e.position === s.offset,
  ),
};
const moved: Test = ({ text, log }, t) => holds(MOVES, text, t, { log });

const COMPACTIONS: Sentences = {
  '<|"{value}": >broker {broker} removed offset {offset} (key "{key}") by compaction at {at}': saw(
    "LogCleaned",
    (e, s) =>
      e.removed.some(({ batch, positions }) => {
        const position = s.offset - batch.baseOffset;
        const { key = null, value } = batch.records[position] ?? {};
        return positions.includes(position) && `${key}` === s.key && value === (s.value ?? value);
      }),
  ),
  "compaction left a gap": saw("LogCleaned"),
};

/** Requires a leader that started below, or without, records that were in another log. */
export const lostRecords: Test = either(
  saw("Lost"),
  saw("LogTruncated"),
  saw("LogLoaded", (e) => e.holes?.length),
  saw("BecameLeader", ({ log, order, logEndOffset }, _s, t) =>
    t.has("LogAppended", { log }, (e) => e.order < order && e.batch.baseOffset >= logEndOffset),
  ),
);

const hasMarker: Test = saw("LogAppended", (e) => e.batch.isControl);

export const CONSUMER_FACTS = {
  compacted: { reason: saw("LogCleaned"), because: COMPACTIONS },
  "compacted-unread": { reason: saw("LogCleaned"), because: COMPACTIONS },
  "not-handed-out": {
    reason: hasMarker,
    because: { "consumers skip the transaction markers and aborted records in {log}": hasMarker },
  },
  "deleted-unread": {
    reason: saw(
      "LogStartMoved",
      (e, s) =>
        ["retention", "deleteRecords"].includes(e.reason) && explains(s, 0, e.logStartOffset),
    ),
    because: {
      "the log start offset of {log} on broker {broker} {word} to {offset} at {at} ({reason})": saw(
        "LogStartMoved",
        (e, { broker, log, offset, word }, t) => {
          const [move, load] = [
            t.last("LogStartMoved", { broker, log }, e),
            t.last("LogLoaded", { broker, log }, e),
          ];
          const before = (move?.order ?? -1) > (load?.order ?? -1) ? move : load;
          return (
            e.logStartOffset === offset &&
            (word === "moved" || (before?.logStartOffset ?? 0) < offset)
          );
        },
      ),
      "the log start offset of {log} on broker {broker} had advanced to {offset}<| before that replica was removed at {since}>; {text}":
        (s, t) =>
          moved(s, t) &&
          (t.has("LogStartMoved", { ...s, logStartOffset: s.offset }) ||
            t.has("LogLoaded", { ...s, logStartOffset: s.offset })) &&
          (s.since === undefined || t.has("ReplicaStopped", { ...s, at: s.since, deleted: true })),
      "the log start offset of {log} on broker {broker} had advanced to {offset} before that replica restarted with an older one at {since}; {text}":
        (s, t) =>
          moved(s, t) &&
          t.has("LogStartMoved", { ...s, logStartOffset: s.offset }) &&
          t.has("LogLoaded", { ...s, at: s.since }, (e) => e.logStartOffset < s.offset),
    },
  },
  "skipped-by-reset": {
    reason: saw("ConsumerReset", (e, s) => e.from < e.to && explains(s, e.from, e.to)),
    because: {
      "consumer {consumer} had no position in {log} and was reset to offset {to} at {at}, when the log started at {first}":
        saw(
          "ConsumerReset",
          (e, { log, first }, t) =>
            e.from < 0 &&
            first < e.to &&
            (first === 0 || t.last("LogStartMoved", { log, logStartOffset: first }, e)),
        ),
    },
  },
  "misrouted-fetch": {
    reason: anywhere(saw("ConnectionMisrouted")),
    because: {
      "an old address led consumer {consumer} to broker {broker}, whose log of {log} ended at {end} at {since}, before the position {offset}; {text}":
        (s, t) =>
          s.end < s.offset &&
          t.has("ConnectionMisrouted", {}, (e) => e.machine === s.consumer && e.at <= s.since) &&
          t.has("BecameFollower", { broker: s.broker, log: s.log }) &&
          moved(s, t),
    },
  },
  "log-replaced": {
    reason: lostRecords,
    because: {
      "offset {offset} of {log}, which consumer {consumer} had read, is no longer in the log of broker {broker}; {text}":
        saw(
          "RecordsPolled",
          (e, s, t) => e.offsets.includes(s.offset) && moved(s, t) && t.has("BecameLeader", s),
        ),
      "the log of {log} on broker {broker} had diverged below offset {offset}; {text}": saw(
        "BecameLeader",
        (e, s, t) => e.leaderEpoch > 0 && e.logEndOffset < s.offset && moved(s, t),
      ),
      "broker {broker} became leader of {log} at {at} with a log that ended at {end}, before the position {offset} of consumer {consumer}; {text}":
        saw(
          "BecameLeader",
          (e, s, t) => e.logEndOffset === s.end && s.end < s.offset && moved(s, t),
        ),
    },
  },
  "position-of-deleted-topic": {
    reason: anywhere((_s, t) => t.wasRecreated({})),
    because: {
      "{log} was recreated at {since}; consumer {consumer} kept its position from the deleted topic and continued at offset {offset} at {at}":
        saw(
          "RecordsPolled",
          (e, { log, ...s }, t) =>
            [e.firstOffset, e.lastOffset + 1].includes(s.offset) &&
            t.wasRecreated({ log }, s.since),
        ),
    },
  },
} satisfies Record<string, WaiverFacts>;

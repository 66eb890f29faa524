/** The descriptions of disk failures, with which the sentences of many waivers start. */

import { actsLike } from "../../src/faults/alike.ts";
import type { FaultKind } from "../../src/faults/plan.ts";
import type { Event, Evidence, Stamp } from "./evidence.ts";
import { holds, type Sentences, type Slots, saw, type Test } from "./statement.ts";

const NODE = "<broker {broker}|ZooKeeper server {server}|controller {word}|{name}>";

function nodeOf({ broker, server, word, name }: Slots): string {
  return name ?? word ?? (server === undefined ? `b${broker}` : `zk${server}`);
}

const fault =
  (kind: FaultKind): Test =>
  (s, t) =>
    t.hadFault(kind, nodeOf(s), s.since);
const lostPower: Test = saw("NodePoweredOff", (e, s) => e.machine === nodeOf(s));
const liedAndLostPower: Test = (s, t) =>
  s.since <= s.at && fault("lying-fsync")(s, t) && lostPower(s, t);

const SET_BACK = "broker {broker} lost power and unflushed metadata at {since}";
const wasPoweredOff = ({ machine }: Stamp, s: Slots, t: Evidence): boolean =>
  t.has("NodePoweredOff", { machine, at: s.since });

/** The ways in which a broker with old metadata removes records. */
export const DISCARDED: Sentences = {
  [`${SET_BACK}, and discarded its log as a stray at {at}`]: saw(
    "ReplicaStopped",
    (e, s, t) => e.deleted && wasPoweredOff(e, s, t),
  ),
  [`${SET_BACK}, and truncated its log for the leader of the former epoch {epoch} at {at}`]: saw(
    "LogTruncated",
    (e, s, t) => e.leaderEpoch === s.epoch && wasPoweredOff(e, s, t),
  ),
};

const FAILURES: Sentences = {
  ...DISCARDED,
  [`the disk of ${NODE} was wiped at {since}`]: fault("wipe-disk"),
  [`the disk of ${NODE} corrupted data at {since}`]: fault("bit-rot"),
  [`the disk of ${NODE} started to lie about fsync at {since}`]: fault("lying-fsync"),
  [`the disk of ${NODE} started to lie about fsync at {since}, and the <server|controller> lost power at {at}`]:
    liedAndLostPower,
  "broker {broker} lost power and unflushed records at {at}": saw(
    "NodePoweredOff",
    (e, s) => e.machine === nodeOf(s) && e.losses.length > 0,
  ),
  "broker {broker} lost power and unflushed records at {at}, and its disk had lied about fsync since {since}":
    liedAndLostPower,
  "{name}, the only controller, lost power at {at} before it had flushed": (s, t) =>
    lostPower(s, t) &&
    (t.scenario.cluster.controllers === 1 ||
      t.has("QuorumVotersChanged", {}, (e) => e.voters.length === 1)),
  "broker {broker} restarted without its log directory {text} at {at}": saw(
    "BrokerStarting",
    (e, { broker, text }, t) =>
      text
        .split(", ")
        .every(
          (name) =>
            !e.directories?.includes(name) &&
            t.has("BrokerStarting", { broker }, (start) => start.directories?.includes(name)),
        ),
  ),
  "the log directory {text} of broker {broker} failed at {at}": saw(
    "LogDirectoryFailed",
    (e, s) => e.directory === s.text,
  ),
  "compaction had removed offsets {from} to {last} from the log of broker {broker}, so its log ended at {from} when it restarted at {at}":
    saw("Lost", ({ log, to }, s, t) => to === s.last + 1 && t.has("LogCleaned", { log })),
  "broker {broker} had no leader epochs and truncated its log to its high watermark at {at}": saw(
    "LogTruncated",
    (e) => e.reason === "highWatermark",
  ),
};

/** True if each failure in a list that is separated by semicolons happened. */
export function failed(failures: string, evidence: Evidence): boolean {
  return failures.split("; ").every((failure) => holds(FAILURES, failure, evidence));
}

export function brokerOf(failure: string): number {
  return Number(/broker (\d+)/.exec(failure)?.[1]);
}

/** Requires the slot `failure` to be true, and its broker to have loaded a shorter log afterward. */
export function lostBy(
  test: (loss: Event<"Lost">, slots: Slots, evidence: Evidence) => unknown = () => true,
): Test {
  return (s, t) => {
    const failedAt = Number(/ at (\d+\.\d+)s/.exec(s.failure)?.[1]?.replace(".", ""));
    const where = { broker: brokerOf(s.failure), log: s.log };
    const truncations = t
      .all("LogTruncated", where)
      .filter(
        (e) =>
          s.failure.includes("former epoch") || (e.at === failedAt && e.reason === "highWatermark"),
      )
      .map((e): Event<"Lost"> => ({ ...e, kind: "Lost", from: e.to, to: e.from }));
    const deletions = t
      .all("ReplicaStopped", { ...where, deleted: true })
      .filter(() => s.failure.includes("stray"))
      .map((e): Event<"Lost"> => ({ ...e, kind: "Lost", from: 0, to: Infinity }));
    return (
      failed(s.failure, t) &&
      [...t.all("Lost", where), ...truncations, ...deletions].some(
        (loss) => loss.at >= failedAt && test(loss, s, t),
      )
    );
  };
}

/** Requires that some disk ignored fsync, corrupted data or was wiped. */
export const hadBadDisk: Test = saw("FaultStarted", (e) =>
  actsLike(e.fault.kind, "lying-fsync", "bit-rot", "wipe-disk"),
);

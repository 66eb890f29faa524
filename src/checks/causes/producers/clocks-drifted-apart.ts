/** A topic rejects every record, because clocks have drifted further apart than it allows [LOG-10]. */
import { defineCause, MILLISECOND, type Micros, SECOND, type Subject } from "../cause.ts";

/** A record also ages on its way to the leader. */
const TRANSIT_MS = 100;
const LIMITS = [
  ["message.timestamp.after.max.ms", 0],
  ["message.timestamp.before.max.ms", TRANSIT_MS],
] as const;

export const CLOCKS_DRIFTED_APART = defineCause({
  name: "clocks-drifted-apart",
  clause: "C-3",
  reason: "clocks have drifted further apart than a topic's limit on timestamps",
  fact: "the end of a drift does not set a clock right, and the difference that remains between two clocks reaches a limit on the topic's timestamps",
  reach: "writes to that topic that fail with `INVALID_TIMESTAMP`",
  remedies: ["broker-timestamps"],
  waives: ["EverybodyGoesOn"],
  watch({ observers, shadow, effectsOf, waive }) {
    /** By node: its current drift, and how far ahead its clock was at `since`. */
    const clocks = new Map<string, { ppm: number; ahead: Micros; since: Micros }>();
    const aheadOf = (name: string, at: Micros): Micros => {
      const { ppm = 0, ahead = 0, since = at } = clocks.get(name) ?? {};
      return ahead + (ppm * (at - since)) / SECOND;
    };
    const reasonFor = ({ topic, detail, at }: Subject): string | null => {
      if (topic === undefined || !detail?.endsWith(":INVALID_TIMESTAMP")) return null;
      const offsets = [0, ...[...clocks.keys()].map((name) => aheadOf(name, at))];
      const apartMs = Math.ceil((Math.max(...offsets) - Math.min(...offsets)) / MILLISECOND);
      const configs = [...shadow.nodes.keys()].flatMap(
        (broker) => shadow.view.settings.everCommitted(broker, topic).at(-1) ?? [],
      );
      for (const [key, marginMs] of LIMITS) {
        const config = configs.find((one) => apartMs + marginMs >= one[key]);
        if (config !== undefined)
          return `clocks have drifted ${apartMs} ms apart, and ${topic} has ${key}=${config[key]}`;
      }
      return null;
    };
    for (const kind of ["FaultStarted", "FaultEnded"] as const) {
      observers.on(kind, ({ fault, targets }, _node, at) => {
        const ppm = effectsOf(fault).clock?.driftPpm?.(fault) ?? 0;
        if (ppm === 0) return;
        if (clocks.size === 0) {
          waive({
            at,
            because: (finding) => reasonFor(finding) ?? "",
            isReached: (_, finding) => finding !== undefined && reasonFor(finding) !== null,
          });
        }
        for (const name of targets) {
          const sum = (clocks.get(name)?.ppm ?? 0) + (kind === "FaultStarted" ? ppm : -ppm);
          clocks.set(name, { ppm: sum, ahead: aheadOf(name, at), since: at });
        }
      });
    }
  },
});

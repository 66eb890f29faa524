/** Reads the spans of outages as they are printed, and compares what they blame with the causes. */
import { MILLISECOND } from "../../src/sim/index.ts";
import type { OutageSpan } from "../../src/trial/outcome/outcome.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import type { WrittenFault } from "./cases.ts";

/** The words with which a span blames these kinds of faults. */
const BLAME: readonly (readonly [RegExp, readonly string[]])[] = [
  [/lossy/, ["loss"]],
  [/slow link/, ["latency", "bandwidth"]],
  [/delays messages/, ["delay-messages"]],
  [/a delayed message/, ["latency", "bandwidth", "delay-messages", "clog"]],
  [/drops messages|dropped message/, ["drop-messages"]],
  [/connections reset/, ["reset"]],
  [/half-open/, ["half-open"]],
  [/TCP retransmission/, ["loss", "partition", "clog", "session-expiry"]],
  [/cut off/, ["partition", "clog", "session-expiry"]],
  [/stalled disk/, ["disk-stall"]],
  [/slow disk/, ["slow-disk"]],
  [/slow CPU/, ["slow"]],
  [/full disk/, ["disk-full"]],
  [/failing disk/, ["io-error"]],
  [/is paused(?! by)/, ["pause"]],
  [
    /is down/,
    [
      "kill",
      "stop",
      "power-off",
      "wipe-disk",
      "crash-point",
      "disk-full",
      "io-error",
      "new-address",
    ],
  ],
];

/** A cause leaves out shorter phases, whereas a span names any pause or cut. */
const NOTICEABLE = 300 * MILLISECOND;

function kindsBlamedBy({ from, to, description }: OutageSpan): (readonly string[])[] {
  const isBrief = to - from < NOTICEABLE && /cut off|is paused|is down/.test(description);
  return isBrief
    ? []
    : BLAME.filter(([words]) => words.test(description)).map(([, kinds]) => kinds);
}

/** Returns the spans that blame what the causes of their time do not, or that know less. */
export function disagreements({ outcome }: TrialResult): string[] {
  return outcome.outages.flatMap(({ spans }) =>
    spans.flatMap((span) => {
      const { faults, causes } = span;
      const isWrong = span.description.includes("cause unknown")
        ? faults.some(({ at }) => at <= span.from) && causes.every(({ root }) => root)
        : kindsBlamedBy(span).some((kinds) => !faults.some(({ kind }) => kinds.includes(kind)));
      const reasons = causes.map(({ reason }) => reason).join("; ");
      return isWrong
        ? `from ${span.from} to ${span.to}, "${span.description}", but "${reasons}"`
        : [];
    }),
  );
}

/** Returns the spans whose words fit a harmless fault, and not the harmful one. */
export function spansBlaming(
  harmless: readonly WrittenFault[],
  harmful: WrittenFault,
  { outcome }: TrialResult,
): string[] {
  const isOfHarmless = (kinds: readonly string[]): boolean =>
    !kinds.includes(harmful.kind) && harmless.some(({ kind }) => kinds.includes(kind));
  return outcome.outages
    .flatMap(({ spans }) => spans)
    .filter((span) => kindsBlamedBy(span).some(isOfHarmless))
    .map(({ description }) => `"${description}" blames a harmless fault`);
}

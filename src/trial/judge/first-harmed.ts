/** Finds the first record that came to each kind of harm, which gives that harm its time and subject. */
import type { Micros } from "../../sim/index.ts";
import type { HarmedRecord, HarmName } from "../failure/harm-names.ts";
import type { Misread } from "../outcome/processed.ts";
import { State } from "../outcome/records.ts";
import type { FinishedTrial } from "./guarantee-findings.ts";
import { placeOfRecord } from "./record-account.ts";

export function firstHarmed(trial: FinishedTrial): HarmedRecord[] {
  const { records, producerNames, firstFailedSend, firstSkip, firstRepeat } = trial.tally;
  const first = (test: (value: number) => boolean): number =>
    records.state.findIndex((_, value) => test(value));
  const firstIn = (state: number): number =>
    first((value) => records.state[value] === state && records.isAcknowledged(value));
  const lost = firstIn(State.Lost);
  const values: readonly (readonly [HarmName, number])[] = [
    ["loss", lost >= 0 ? lost : firstIn(State.Unreadable)],
    ["duplicate", first((value) => records.isDuplicated(value))],
    ["reorder", first((value) => records.isOutOfOrder(value))],
    ["failed-send", firstFailedSend ?? -1],
  ];
  const found = values
    .filter(([, value]) => value >= 0)
    .map(([harm, value]): HarmedRecord => {
      const client = producerNames[records.producer[value] as number];
      const at = Math.max(records.endedAt[value] as Micros, records.sentAt[value] as Micros);
      return {
        harm,
        ...placeOfRecord(value, trial),
        ...(at >= 0 && { at }),
        ...(client && { client }),
      };
    });
  const ofReader = (harm: HarmName, misread: Misread | undefined): HarmedRecord[] =>
    misread
      ? [{ harm, ...placeOfRecord(misread.value, trial), at: misread.at, client: misread.client }]
      : [];
  return [...found, ...ofReader("skip", firstSkip), ...ofReader("reprocessed", firstRepeat)];
}

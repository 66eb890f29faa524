/**
 * A write that waits for its disk holds one of Kafka's request handlers. In the model, it does so only while
 * the disk hangs.
 */
import { effectsOf } from "../../../faults/plan.ts";
import { IO_THREADS } from "../../../model/kafka/broker/request-handlers.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import { hasDiskLimit } from "../../../scenario/cluster/disks.ts";
import { TIMING } from "../../../scenario/settings/names/bearing.ts";
import { type SettingNote, warningNote } from "../../../scenario/settings/read-settings.ts";
import { sum } from "../../../util/numbers.ts";
import { brokersOf } from "../../down/layout.ts";
import type { Course } from "./course.ts";

export function requestHandlerNotes(course: Course): SettingNote[] {
  const note = course.notes.find(({ fewHandlers }) => fewHandlers && canBlock(fewHandlers, course));
  if (note === undefined || course.isReal) return [];
  const { name, fewHandlers } = note;
  const text = `${name}=${fewHandlers} is not simulated, and writes that wait for a disk could hold all of those threads`;
  return [warningNote(name, text, { bearsOn: TIMING, remedy: `Remove ${name}, or add --real` })];
}

/** A broker handles one request of each connection at a time. */
function canBlock(handlers: number, { scenario, applied, outcome }: Course): boolean {
  const { producers, consumers, apps, transfers, streams } = scenario;
  const members = consumers.filter(({ group }) => group !== undefined);
  const isCounted = (apps[0] ?? transfers ?? streams) === undefined;
  if (isCounted && sum([...producers, ...members].map(({ count }) => count)) < handlers)
    return false;
  const brokers = brokersOf(scenario);
  const waitsForDisk = applied.some(({ fault, targets }) => {
    const effects = effectsOf(fault);
    const blocks = slowsSyncs(effects) || (effects.disk?.hangs && handlers < IO_THREADS);
    return blocks && targets.some((name) => brokers.includes(name));
  });
  return waitsForDisk || (hasDiskLimit(scenario, "rate") && outcome().saturatedDisks !== undefined);
}

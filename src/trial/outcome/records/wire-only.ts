/** Measures what the requests of applications and outside clients leave open. */
import { FunctionCode, type HistoryTable, Type } from "../../../observe/history/table.ts";
import type { Bytes } from "../../../protocol/records.ts";
import type { HistoryRecorder } from "../../../workloads/history-recorder.ts";
import type { Outcome } from "../outcome.ts";
import { type RecordOutcomes, State } from "./records.ts";
import { topicOfKey } from "./topic-incarnations.ts";

/** Ignores partitions and sequence numbers, because a library may choose both anew for a retry. */
export function wireOnlyOf(
  ops: HistoryTable,
  records: RecordOutcomes,
  { wireSends, assumedRetries }: HistoryRecorder,
): Pick<Outcome, "wireOnly"> {
  if (wireSends.size === 0) return {};
  const remaining = new Map([...wireSends].map(([process, sent]) => [process, sent.values()]));
  /** The values of each topic and key. */
  const written = new Map<string, Set<Bytes | null>>();
  let equalRecords = 0;
  for (let position = 0; position < ops.length; position++) {
    if (ops.functionAt(position) !== FunctionCode.Send) continue;
    if (ops.typeAt(position) !== Type.Invoke) continue;
    const process = ops.processes[ops.process[position] as number] as number;
    const record = remaining.get(process)?.next().value;
    const id = ops.rowValue[ops.rowStart(position)] as number;
    const state = records.state[id];
    if (record === undefined || state === State.Unseen || state === State.Lost) continue;
    const topic = topicOfKey(ops.keys[ops.values.keys[id] as number] as string);
    const name = JSON.stringify([topic, record.key]);
    const values = written.get(name) ?? new Set();
    if (values.has(record.value)) equalRecords++;
    else written.set(name, values.add(record.value));
  }
  return { wireOnly: { equalRecords, assumedRetries } };
}

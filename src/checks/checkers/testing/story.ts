/**
 * A text notation for histories in tests, with one completed op per line.
 *
 *     0 ok send: send x a@0, send y b          "@" gives the offset, if known
 *     1 ok poll: poll x a@0 b@1 y c@0          one poll: each key, then its records
 *     1 info txn: send x d, poll, poll y c@0   commas separate micro-ops
 *     1 ok assign: x y                         also subscribe; crash takes no arguments
 *
 * An invocation is inserted before each completion, so line n (from 0) completes as op 2n + 1. An
 * `invoke` line opens an op explicitly instead. A line may end with [acks=1], [rebalanced=x,y],
 * [seek], [final] or [uncommitted]; the last applies to the whole process. Keys and values are
 * single words, and an op's time equals its index.
 */

import type {
  MicroOp,
  Op,
  OpFunction,
  OpType,
  PolledRecord,
} from "../../../observe/history/history.ts";

export function story(text: string): Op[] {
  const history: Op[] = [];
  const open = new Set<number>();
  const add = (op: Omit<Op, "index" | "time">) => {
    history.push({ index: history.length, time: history.length, ...op });
  };
  for (const line of text.split("\n").map((content) => content.trim())) {
    if (line === "" || line.startsWith("#")) continue;
    const op = parseLine(line);
    if (op.type === "invoke") {
      add(op);
      open.add(op.process);
    } else {
      if (!open.delete(op.process)) add(invocationOf(op));
      add(op);
    }
  }
  return history;
}

type Draft = Omit<Op, "index" | "time">;

function parseLine(line: string): Draft {
  const match = /^(\d+)\s+(invoke|ok|fail|info)\s+([a-z-]+):?\s*([^[]*)((?:\[[^\]]*\]\s*)*)$/.exec(
    line,
  );
  if (match === null) throw new Error(`invalid history line: ${line}`);
  const [, process, type, f, body, marks] = match;
  const op = {
    process: Number(process),
    type: type as OpType,
    f: f as OpFunction,
    ...readMarks(marks ?? ""),
  };
  const words = (body ?? "").trim();
  if (f === "send" || f === "poll" || f === "txn") {
    return { ...op, value: words === "" ? [] : words.split(",").map(parseMicroOp) };
  }
  return words === "" ? { ...op, value: [] } : { ...op, value: [], keys: words.split(/\s+/) };
}

function readMarks(marks: string): Partial<Op> {
  const acks = /\[acks=(-?\d)\]/.exec(marks)?.[1];
  const rebalanced = /\[rebalanced=([^\]]*)\]/.exec(marks)?.[1];
  return {
    ...(acks === undefined ? {} : { acks: Number(acks) }),
    ...(rebalanced === undefined ? {} : { rebalanceLog: [rebalanced.split(",")] }),
    ...(marks.includes("[seek]") ? { seekToBeginning: true } : {}),
    ...(marks.includes("[final]") ? { final: true } : {}),
    ...(marks.includes("[uncommitted]") ? { isolation: "read_uncommitted" } : {}),
  };
}

function parseMicroOp(text: string): MicroOp {
  const [f, ...words] = text.trim().split(/\s+/);
  if (f === "send") {
    const [value, offset] = words[1]!.split("@");
    return {
      f,
      key: words[0]!,
      value: value!,
      offset: offset === undefined ? null : Number(offset),
    };
  }
  if (f !== "poll") throw new Error(`not a micro-op: ${text}`);
  const records: PolledRecord[] = [];
  let key = "";
  for (const word of words) {
    const [value, offset] = word.split("@");
    if (offset === undefined) key = word;
    else records.push({ key, offset: Number(offset), value: value! });
  }
  return { f, records };
}

/** Returns the op's invocation, which has no offsets or polled records. */
function invocationOf(op: Draft): Draft {
  const value = op.value.map(
    (microOp): MicroOp =>
      microOp.f === "send" ? { ...microOp, offset: null } : { f: "poll", records: [] },
  );
  const { process, f, keys, acks } = op;
  return {
    process,
    type: "invoke",
    f,
    value,
    ...(keys === undefined ? {} : { keys }),
    ...(acks === undefined ? {} : { acks }),
  };
}

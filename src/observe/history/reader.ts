/**
 * Reads a history line by line, for files that do not fit in one string.
 *
 * A transaction may be recorded with one line per send and poll, plus one for the commit or abort.
 * The reader merges those lines into one op that spans from the first to the last.
 */
import {
  HistoryFormatError,
  type MicroOp,
  type Op,
  type OpType,
  readOp,
  type Step,
} from "./history.ts";

/**
 * Parses an NDJSON history. Blank lines are skipped, and a transaction that is recorded as one line
 * per step is merged into a single op.
 *
 * @param text One op per line, with strictly increasing indexes.
 * @returns The ops, in order.
 * @throws HistoryFormatError if a line is malformed. The message names the line and the field.
 * @example
 * ```ts
 * const history = readHistory(readFileSync("history.ndjson", "utf8"));
 * ```
 */
export function readHistory(text: string): Op[] {
  const reader = new HistoryReader();
  for (const line of text.split("\n")) reader.line(line);
  return reader.end();
}

/** Merges the transaction steps in ops that are already parsed. */
export function joined(ops: readonly Op[]): Op[] {
  const reader = new HistoryReader();
  for (const op of ops) reader.add(op, 1);
  return reader.end();
}

/** The steps read so far of a multi-line transaction. */
interface Gathered {
  readonly process: number;
  readonly steps: Step[];
  /** Position of its last line. */
  last: number;
}

export class HistoryReader {
  /** Null marks a line that is merged into another op. */
  readonly #ops: (Op | null)[] = [];
  readonly #transactions = new Map<string, Gathered>();
  #lines = 0;
  #previousIndex = -1;

  /** Throws HistoryFormatError. */
  line(content: string): void {
    this.#lines++;
    if (content.trim() !== "") this.add(readOp(content, this.#lines), this.#lines);
  }

  add(op: Op | Step, line: number): void {
    if (op.index <= this.#previousIndex) {
      const expected = `a number above ${this.#previousIndex}, the index of the previous op`;
      const place = { line, field: "index", expected, found: op.index };
      throw new HistoryFormatError(place);
    }
    this.#previousIndex = op.index;
    if ("transaction" in op) this.#step(op, line);
    else this.#ops.push(op);
  }

  #step(step: Step, line: number): void {
    const { transaction, process, type, index, time } = step;
    const known = this.#transactions.get(transaction);
    if (known === undefined) {
      const begins = type === "invoke";
      this.#ops.push(begins ? { index, process, type, f: "txn", time, value: [] } : null);
      const last = this.#ops.length - 1;
      this.#transactions.set(transaction, { process, steps: [step], last });
      return;
    }
    if (known.process !== process) {
      const expected = `${known.process}, the process of transaction ${transaction}`;
      throw new HistoryFormatError({ line, field: "process", expected, found: process });
    }
    known.steps.push(step);
    known.last = this.#ops.push(null) - 1;
  }

  /** Returns all ops. No lines may be added afterward. */
  end(): Op[] {
    if (this.#transactions.size === 0) return this.#ops as Op[];
    const all = [...this.#transactions.values()];
    const recordsEnds = all.some(({ steps }) => steps.some(({ control }) => isEnd(control)));
    for (const { steps, last } of all) {
      // A lone invoke stays as it is, because its outcome was never recorded.
      if (this.#ops[last] === null) this.#ops[last] = whole(steps, recordsEnds);
    }
    return this.#ops.filter((op) => op !== null);
  }
}

function isEnd(control: Step["control"]): boolean {
  return control === "commit" || control === "abort";
}

function whole(steps: readonly Step[], recordsEnds: boolean): Op {
  const { index, process, time } = steps[steps.length - 1] as Step;
  const [first] = steps as readonly [Step];
  const errors = steps.flatMap(({ error }) => error ?? []);
  const moved = steps.flatMap(({ rebalanceLog }) => rebalanceLog ?? []);
  return {
    ...{
      index,
      process,
      type: outcomeOf(steps, recordsEnds),
      f: "txn",
      time,
      value: contentOf(steps),
    },
    ...(moved.length === 0 ? {} : { rebalanceLog: moved }),
    ...(errors.length === 0 ? {} : { error: errors.join(", ") }),
    ...(first.acks === undefined ? {} : { acks: first.acks }),
    ...(steps.some(({ isolation }) => isolation !== undefined)
      ? { isolation: "read_uncommitted" }
      : {}),
  };
}

/** Collects the polls and sends. A step that never completed contributes its invocation. */
function contentOf(steps: readonly Step[]): MicroOp[] {
  const value: MicroOp[] = [];
  steps.forEach((step, i) => {
    const next = steps[i + 1];
    const isEnded = step.type === "invoke" && next?.f === step.f && next.type !== "invoke";
    if (!isEnded) value.push(...step.value);
  });
  return value;
}

/**
 * If `recordsEnds` is true, the history records commits and aborts, so a transaction without one is
 * indeterminate.
 */
function outcomeOf(steps: readonly Step[], recordsEnds: boolean): OpType {
  const types = (control: Step["control"]) =>
    steps.filter((step) => step.control === control).map(({ type }) => type);
  const [commits, aborts] = [types("commit"), types("abort")];
  if (commits.includes("ok")) return "ok";
  if (aborts.includes("ok") || commits.includes("fail")) return "fail";
  // A requested abort means failure, unless an earlier commit has an unknown outcome.
  if (aborts.length > 0 && commits.length === 0) return "fail";
  if (recordsEnds) return "info";
  if (steps.some(({ type }) => type === "fail")) return "fail";
  const ended = steps.filter(({ type }) => type !== "invoke");
  const isWhole = ended.length > 0 && ended.every(({ type }) => type === "ok");
  return isWhole && steps[steps.length - 1]?.type !== "invoke" ? "ok" : "info";
}

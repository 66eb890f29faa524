/**
 * Reads a history line by line, for files that do not fit into one string.
 *
 * Who records a transaction step by step has a line for each send and poll, and one for the commit or the
 * abort. Here they become one op again, from where the first of them began to where the last one ended.
 */
import {
  HistoryFormatError,
  type MicroOp,
  type Op,
  type OpType,
  readOp,
  type Step,
} from "./history.ts";

/** Blank lines are skipped; everything else must be an op, and indexes must increase. */
export function readHistory(text: string): Op[] {
  const reader = new HistoryReader();
  for (const line of text.split("\n")) reader.line(line);
  return reader.end();
}

/** Ops that stand in no lines, with their transactions put together. */
export function joined(ops: readonly Op[]): Op[] {
  const reader = new HistoryReader();
  for (const op of ops) reader.add(op, 1);
  return reader.end();
}

/** What is known of a transaction of several lines. */
interface Gathered {
  readonly process: number;
  readonly steps: Step[];
  /** Place of its last line. */
  last: number;
}

export class HistoryReader {
  /** null: a line whose step is told elsewhere. */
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
      const expected = `a number above ${this.#previousIndex}, the index of the op before`;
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

  /** All ops; nothing may be added any more. */
  end(): Op[] {
    if (this.#transactions.size === 0) return this.#ops as Op[];
    const all = [...this.#transactions.values()];
    const tells = all.some(({ steps }) => steps.some(({ control }) => isEnd(control)));
    for (const { steps, last } of all) {
      // A single line that only begins something stays as it is: nobody knows more.
      if (this.#ops[last] === null) this.#ops[last] = whole(steps, tells);
    }
    return this.#ops.filter((op) => op !== null);
  }
}

function isEnd(control: Step["control"]): boolean {
  return control === "commit" || control === "abort";
}

function whole(steps: readonly Step[], tells: boolean): Op {
  const { index, process, time } = steps[steps.length - 1] as Step;
  const [first] = steps as readonly [Step];
  const errors = steps.flatMap(({ error }) => error ?? []);
  const moved = steps.flatMap(({ rebalanceLog }) => rebalanceLog ?? []);
  return {
    ...{ index, process, type: outcomeOf(steps, tells), f: "txn", time, value: contentOf(steps) },
    ...(moved.length === 0 ? {} : { rebalanceLog: moved }),
    ...(errors.length === 0 ? {} : { error: errors.join(", ") }),
    ...(first.acks === undefined ? {} : { acks: first.acks }),
    ...(steps.some(({ isolation }) => isolation !== undefined)
      ? { isolation: "read_uncommitted" }
      : {}),
  };
}

/** What was polled and sent; of a step without an end what it began with. */
function contentOf(steps: readonly Step[]): MicroOp[] {
  const value: MicroOp[] = [];
  steps.forEach((step, i) => {
    const next = steps[i + 1];
    const isEnded = step.type === "invoke" && next?.f === step.f && next.type !== "invoke";
    if (!isEnded) value.push(...step.value);
  });
  return value;
}

/** `tells`: the history says of transactions how they ended, so that one of which it does not is open. */
function outcomeOf(steps: readonly Step[], tells: boolean): OpType {
  const types = (control: Step["control"]) =>
    steps.filter((step) => step.control === control).map(({ type }) => type);
  const [commits, aborts] = [types("commit"), types("abort")];
  if (commits.includes("ok")) return "ok";
  if (aborts.includes("ok") || commits.includes("fail")) return "fail";
  // Who asks for an abort has not asked for a commit, unless that had no answer.
  if (aborts.length > 0 && commits.length === 0) return "fail";
  if (tells) return "info";
  if (steps.some(({ type }) => type === "fail")) return "fail";
  const ended = steps.filter(({ type }) => type !== "invoke");
  const isWhole = ended.length > 0 && ended.every(({ type }) => type === "ok");
  return isWhole && steps[steps.length - 1]?.type !== "invoke" ? "ok" : "info";
}

/**
 * Reads and writes history files. The input format (NDJSON, Jepsen's EDN, or the log of Kafka's
 * verifiable clients) is detected from the first line. The output format follows the file
 * extension.
 */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { writeEdnOp } from "../../observe/history/edn.ts";
import { readEdnLine, readEdnList } from "../../observe/history/edn-reader.ts";
import { HistoryFormatError, type Op, writeOp } from "../../observe/history/history.ts";
import { HistoryReader } from "../../observe/history/reader.ts";
import {
  isVerifiableEvent,
  mergedHistory,
  VerifiableReader,
} from "../../observe/history/verifiable.ts";
import { UsageError } from "../../util/usage-error.ts";
import { eachLine } from "./text-file.ts";

/** Histories are written in chunks, because a long one exceeds the maximum string length. */
const CHARACTERS_PER_PART = 1_000_000;

type Lines = (line: string) => void;

/** A parser for one history format. */
interface Form {
  readonly line: Lines;
  end(): readonly Op[];
  /** True if the file is one client's log, to be merged with the logs of other clients. */
  readonly partial?: boolean;
}

/**
 * Reads one history file, or merges several logs of Kafka's verifiable clients. Throws UsageError
 * with the file, line and field on invalid input.
 */
export function readHistoryFiles(files: readonly string[], cwd: string): Op[] {
  const clients = files.map((argument, process) => {
    const form = readHistoryFile(argument, cwd, process);
    if (files.length === 1 || form.partial === true) return form;
    throw new UsageError(
      `${argument}: is a whole history; only logs of verifiable producers and consumers can be combined`,
    );
  });
  const [only] = clients;
  return only?.partial === true
    ? mergedHistory(clients.map(({ ops }) => ops))
    : [...(only?.ops ?? [])];
}

function readHistoryFile(argument: string, cwd: string, process: number) {
  const path = resolve(cwd, argument);
  if (!existsSync(path)) throw new UsageError(`${argument}: no such history file`);
  if (statSync(path).isDirectory()) {
    throw new UsageError(`${argument}: expected a history file, found a folder`);
  }
  let form: Form | null = null;
  try {
    eachLine(path, argument, (line) => {
      form ??= line.trim() === "" ? null : formOf(line, process);
      form?.line(line);
    });
    // The compiler cannot see the assignment in the callback.
    const found = form as Form | null;
    return { ops: found?.end() ?? [], partial: found?.partial };
  } catch (error) {
    if (!(error instanceof HistoryFormatError)) throw error;
    throw new UsageError(`${argument}: ${error.message}`);
  }
}

function formOf(line: string, process: number): Form {
  const begin = line.trim();
  if (/^[[(]/.test(begin)) return ednList();
  if (/^(#[\w.]+\s*)?\{\s*:/.test(begin)) return ednLines();
  const reader = isVerifiableEvent(begin) ? new VerifiableReader(process) : null;
  if (reader !== null) {
    return { line: (text) => reader.line(text), end: () => reader.end(), partial: true };
  }
  const ops = new HistoryReader();
  return { line: (text) => ops.line(text), end: () => ops.end() };
}

function ednLines(): Form {
  const reader = new HistoryReader();
  let lines = 0;
  return {
    line(text) {
      lines++;
      for (const op of readEdnLine(text, lines)) reader.add(op, lines);
    },
    end: () => reader.end(),
  };
}

function ednList(): Form {
  const lines: string[] = [];
  return { line: (text) => void lines.push(text), end: () => readEdnList(lines.join("\n")) };
}

/** Yields the text of a history file in parts. The file's name selects the format. */
export function* historyParts(name: string, ops: readonly Op[]): Generator<string> {
  const write = name.endsWith(".edn") ? writeEdnOp : writeOp;
  let part = "";
  for (const op of ops) {
    part += `${write(op)}\n`;
    if (part.length < CHARACTERS_PER_PART) continue;
    yield part;
    part = "";
  }
  yield part;
}

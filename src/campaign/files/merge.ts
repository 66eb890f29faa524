/** Merges the journals of a campaign's shards into one, as if a single machine had run every trial. */

import { existsSync, statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { formatNames } from "../../analysis/summary/summary.ts";
import { type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { CodeGate } from "../code/code-gate.ts";
import { recordAsOwn } from "../code/trust-record.ts";
import { formatShard, parseShard } from "../planning/shard.ts";
import { shellWord } from "../shell-word.ts";
import {
  finalEndOf,
  type JournalFile,
  readJournalHeader,
  readJournalTrials,
  type WrittenHeader,
} from "./journal.ts";
import type { Store } from "./store.ts";
import { eachLine } from "./text-file.ts";

export interface Merged {
  readonly header: WrittenHeader;
  readonly journals: readonly JournalFile[];
  /** The path of the merged journal, or null if it could not be written. */
  readonly saved: string | null;
  /** The shards for which no finished journal was given. */
  readonly missing: readonly string[];
  /** What the journals leave untested, including those shards. */
  readonly untested: readonly UntestedRequirement[];
}

/** The header fields that all journals of a campaign share, and how an error describes a difference. */
const SAME = {
  seeds: "its seeds",
  variant: "its variant",
  variantDigest: "the code of its variant",
  scenarios: "its scenarios",
  overrides: "its settings",
  isTour: "whether its scenarios were named",
  failOn: "its --fail-on conditions",
  allowKnownBugs: "its --allow-known-bugs",
  real: "the Kafka that it ran on",
  jvmStart: "how its JVMs started (see --cold)",
  assertions: "its --assertions",
  zookeeper: "its release of ZooKeeper",
  jvmOptions: "its JVM options",
  changedCode: "its changed code (see --patch and --base)",
  firstDifference: "its --first-difference",
} as const;

/**
 * Saves the merged journal in the store. Throws UsageError if the journals belong to different
 * campaigns.
 */
export function mergeJournals(
  names: readonly string[],
  cwd: string,
  store: Store,
  gate: CodeGate,
): Merged {
  const parts = names.map((name) => {
    const file = resolve(cwd, name);
    if (!existsSync(file) || statSync(file).isDirectory()) {
      throw new UsageError(`${name}: no such journal`);
    }
    const header = readJournalHeader(file, name, "");
    gate.open(name, JSON.stringify(header));
    let trials = 0;
    const elapsedMs = readJournalTrials(file, name, () => trials++);
    const end = finalEndOf(file);
    // A journal that lacks some of its lines has not shown what they said.
    return { name, file, header, elapsedMs, end: trials < (end?.trials ?? 0) ? null : end };
  });
  const [first] = parts;
  if (first === undefined) throw new UsageError("expected journals: store/campaigns/*.ndjson");
  for (const { name, header } of parts) checkSame(header, name, first.header, first.name);
  const { shard, ...header } = first.header;
  // The slowest shard goes last, so that its elapsed time becomes the campaign's.
  const journals = parts
    .toSorted((a, b) => a.elapsedMs - b.elapsedMs)
    .map(({ file, name }) => ({ path: file, name }));
  if (gate.trustsAll) recordAsOwn(JSON.stringify(header));
  const saved = store.writeJournal(new Date(), (write) => copyLines(header, journals, write));
  const finished = parts.filter(({ end }) => end !== null);
  const of = shard === undefined || shard === null ? 0 : parseShard(shard).of;
  const missing = Array.from({ length: of }, (_, i) => formatShard({ number: i + 1, of })).filter(
    (one) => !finished.some((part) => part.header.shard === one),
  );
  const isCut = of === 0 ? finished.length === 0 : missing.length > 0;
  const remedy =
    saved === null
      ? "Merge the finished journals of all shards"
      : `Run the other trials with: ${TRIAL_COMMAND} campaign --resume ${shellWord(saved)}`;
  const lacking = untested(
    { kind: "bound", name: "--shard" },
    { reason: whyCut(missing, first.name), remedy },
  );
  return {
    header,
    journals,
    saved,
    missing,
    untested: [...(isCut ? [lacking] : []), ...finished.flatMap(({ end }) => end?.untested ?? [])],
  };
}

function whyCut(missing: readonly string[], journal: string): string {
  if (missing.length === 0) return `the campaign in ${journal} did not finish`;
  const names = formatNames(missing, 3);
  return `${missing.length === 1 ? `shard ${names} is` : `shards ${names} are`} missing or unfinished`;
}

const LINES_AT_ONCE = 1_000;

/** Writes the merged journal in parts, since it may not fit in memory. */
function copyLines(
  header: WrittenHeader,
  journals: readonly JournalFile[],
  write: (lines: string) => void,
): void {
  const lines = [`${JSON.stringify(header)}\n`];
  const flush = (): void => write(lines.splice(0).join(""));
  for (const { path, name } of journals) {
    eachLine(path, name, (line) => {
      if (!line.startsWith('{"kind":"trial"')) return;
      lines.push(`${line}\n`);
      if (lines.length >= LINES_AT_ONCE) flush();
    });
  }
  flush();
}

function checkSame(
  header: WrittenHeader,
  name: string,
  other: WrittenHeader,
  otherName: string,
): void {
  const refuse = (what: string) => {
    throw new UsageError(
      `${name}: belongs to another campaign, because it differs from ${basename(otherName)} in ${what}`,
    );
  };
  const text = (value: unknown) => JSON.stringify(value ?? null);
  for (const [key, what] of Object.entries(SAME)) {
    const field = key as keyof WrittenHeader;
    if (text(header[field]) !== text(other[field])) refuse(what);
  }
  const versions = ({ contents, texts }: WrittenHeader) => text(contents ?? texts);
  if (header.tool.build === other.tool.build && versions(header) !== versions(other)) {
    refuse("the content of its scenarios");
  }
  if (header.tool.build !== other.tool.build) {
    refuse(`its build (${header.tool.build} instead of ${other.tool.build})`);
  }
  const parts = [header, other].map(({ shard }) => (shard ? parseShard(shard).of : 0));
  if (parts[0] !== parts[1]) refuse("its number of shards");
}

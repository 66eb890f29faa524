/** `npm run fingerprints`: compares the results of a build with the stored ones. See README.md. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { compare, differingKeys, type Entry, entryOf } from "./entries.ts";
import { type StoredTrial, SUBJECTS } from "./trials.ts";

const FILE = join(import.meta.dirname, "stored.ndjson");
const USAGE = `usage: npm run fingerprints -- [${[...SUBJECTS.keys()].join("|")}]... [--write | --sample] [--checkout FOLDER]`;

interface Request {
  readonly subjects: readonly string[];
  readonly checkout: string;
  readonly write: boolean;
  readonly sample: boolean;
}

function readRequest(): Request {
  try {
    const { values, positionals } = parseArgs({
      options: {
        write: { type: "boolean", default: false },
        sample: { type: "boolean", default: false },
        checkout: { type: "string" },
      },
      allowPositionals: true,
    });
    const unknown = positionals.find((subject) => !SUBJECTS.has(subject));
    if (unknown !== undefined) throw new Error(`unknown subject "${unknown}"`);
    if (values.write && values.sample)
      throw new Error("--write needs all trials, and not a --sample");
    const checkout = resolve(values.checkout ?? join(import.meta.dirname, "../.."));
    if (!existsSync(join(checkout, "dist/index.cjs"))) throw new Error(`${checkout} is not built`);
    const subjects = positionals.length > 0 ? positionals : [...SUBJECTS.keys()];
    return { subjects, checkout, write: values.write, sample: values.sample };
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
    process.exit(64);
  }
}

function readStored(): Entry[] {
  const lines = existsSync(FILE) ? readFileSync(FILE, "utf8").split("\n") : [];
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line));
}

/** Runs a trial, unless its stored entry is from a host with other tools. */
function record({ name, host, run }: StoredTrial, stored: readonly Entry[]): Entry {
  const identity = { trial: name, ...(host && { host }) };
  const before = stored.find((entry) => entry.trial === identity.trial);
  if (before !== undefined && differingKeys(before.host, host).length > 0) return identity;
  try {
    return { ...identity, ...entryOf(identity.trial, run()) };
  } catch (error) {
    return { ...identity, error: String(error) };
  }
}

function main({ subjects, checkout, write, sample }: Request): number {
  const omitted = [...SUBJECTS.keys()].filter((subject) => !subjects.includes(subject));
  const isOmitted = ({ trial }: Entry): boolean =>
    omitted.some((subject) => trial.startsWith(`${subject}/`));
  const trials = [...SUBJECTS]
    .filter(([subject]) => subjects.includes(subject))
    .flatMap(([subject, trialsOf]) =>
      trialsOf(checkout).map((trial) => ({ ...trial, name: `${subject}/${trial.name}` })),
    );
  const unsampled = trials.flatMap(({ name, isBeyondSample }) =>
    sample && isBeyondSample ? name : [],
  );
  const isCompared = (entry: Entry): boolean =>
    !isOmitted(entry) && !unsampled.includes(entry.trial);
  const stored = write ? [] : readStored().filter(isCompared);
  const current = trials
    .filter(({ name }) => !unsampled.includes(name))
    .map((trial) => record(trial, stored));
  if (!write) {
    const { lines, exitCode } = compare(stored, current);
    console.log(lines.join("\n"));
    return exitCode;
  }
  const failed = current.filter((entry) => entry.error !== undefined);
  for (const { trial, error } of failed)
    console.error(`nothing was written, because ${trial} failed: ${error}`);
  if (failed.length > 0) return 1;
  const lines = [...readStored().filter(isOmitted), ...current].map((entry) =>
    JSON.stringify(entry),
  );
  writeFileSync(FILE, `${lines.sort().join("\n")}\n`);
  console.log(`${current.length} written`);
  return 0;
}

process.exitCode = main(readRequest());

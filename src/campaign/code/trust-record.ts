/**
 * Remembers which stored files this user's kafka-trial has written on this machine. The record is outside the
 * project, so that no folder can bring its own. It has one empty file for each content.
 */
import { createHash, type Hash } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { checkFolder } from "../files/output-place.ts";

/** The variable that moves the record. */
export const STATE_VARIABLE: string = "XDG_STATE_HOME";

function stateFolder(): string {
  return process.env[STATE_VARIABLE] || join(homedir(), ".local", "state");
}

/** Git and editors may change the line endings of a file. */
export function withUnixLines(text: string): string {
  return text.replaceAll("\r\n", "\n");
}

function recordFolder(state: string): string {
  return join(state, "kafka-trial", "trusted");
}

function entryOf(hash: Hash, state: string): string {
  return join(recordFolder(state), hash.digest("hex"));
}

/** Returns why no file can be recorded as the user's own, or null if one can. */
export function recordProblem(): string | null {
  const folder = recordFolder(stateFolder());
  try {
    checkFolder(folder, folder);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

function hashOf(text: string): Hash {
  return createHash("sha256").update(withUnixLines(text));
}

/** If the record cannot be written, the file is not trusted later, and that command says so. */
function record(hash: Hash, state: string): void {
  const entry = entryOf(hash, state);
  orElse(() => {
    mkdirSync(dirname(entry), { recursive: true, mode: 0o700 });
    writeFileSync(entry, "");
  }, undefined);
}

export function recordAsOwn(text: string, state: string = stateFolder()): void {
  record(hashOf(text), state);
}

/** Passes on the parts of a text that is being written, and records it after the last one. */
export function* recordingAsOwn(parts: Iterable<string>): Generator<string> {
  const hash = hashOf("");
  for (const part of parts) {
    hash.update(withUnixLines(part));
    yield part;
  }
  record(hash, stateFolder());
}

export function isRecordedAsOwn(text: string): boolean {
  return existsSync(entryOf(hashOf(text), stateFolder()));
}

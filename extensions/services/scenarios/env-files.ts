/** Turns an application's `envFile` into references, so that no stored scenario has its values. */
import { readFileSync } from "node:fs";
import { decodeText } from "../../../src/campaign/files/text-file.ts";
import { formatReference } from "../../../src/scenario/applications/secret-references.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { firstStrayLine, withEnvFile } from "../../settings-files/containers/env-file.ts";
import { namedValues } from "../secrets/named-values.ts";

/** Returns a reference for each variable. Throws UsageError, whose message never quotes the file. */
export function referencesTo(file: string): [name: string, reference: string][] {
  if (/[#{}]/.test(file)) throw new UsageError(`${file}: expected a path without #, { or }`);
  const text = decodeText(bytesOf(file), file);
  const stray = firstStrayLine(text);
  if (stray !== null) throw new UsageError(`${file}:${stray}: expected NAME=value or a comment`);
  const referable = namedValues(file, text);
  return Object.entries(withEnvFile(text, {})).map(([name, value]) => {
    const found = referable.find((other) => other.name === name && other.value === value);
    if (found !== undefined) return [name, formatReference({ file, name, nth: found.nth })];
    throw new UsageError(
      `${file}: ${name} cannot be read from this kind of file. Let its name end in .env`,
    );
  });
}

function bytesOf(file: string): Uint8Array {
  try {
    return readFileSync(file);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(
      code === "ENOENT" ? `no file ${file}` : `${file} cannot be read (${code})`,
    );
  }
}

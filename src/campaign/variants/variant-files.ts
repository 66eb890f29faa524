/** Connects variants with their files, so that commands, workers and failure files can refer to them. */
import { realpathSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import {
  DEFINED_AT,
  type LocatedVariant,
  type Variant,
  type VariantFile,
} from "../../trial/variant/variant.ts";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Extension } from "../extension.ts";
import { sourceAt } from "../files/load-module.ts";
import { foldersAbove, relativePath } from "../files/paths.ts";
import { loadPartitionProperty, loadVariant } from "./load-variant.ts";

/** A trial cannot read files, so it gets this in the way of an extension. */
export const VARIANT_FILES: Extension = {
  locateVariant,
  locateProperty: (name) => (isVariantPath(name) ? loadPartitionProperty(name) : null),
  locateFiles,
};

/** Returns the one spelling of a path that results and commands use. */
export function variantPath(path: string, cwd = "."): string {
  const written = resolve(cwd, path);
  // Windows finds a file under any case of its name.
  const isSamePath = (real: string): boolean => real.toLowerCase() === written.toLowerCase();
  const real = process.platform === "win32" ? orElse(() => realpathSync.native(written), "") : "";
  const near = relativePath(".", isSamePath(real) ? real : written);
  return isAbsolute(near) || near.startsWith("../") ? near : `./${near}`;
}

/** Returns undefined unless the variant is a file. Throws VariantError. */
export function variantDigest(variant: string | null): string | undefined {
  return variant !== null && isVariantPath(variant) ? loadVariant(variant).digest : undefined;
}

const files = new WeakMap<Variant, VariantFile | null>();

export function locateVariant(given: string | Variant): LocatedVariant {
  if (typeof given === "string") {
    const { variant, digest } = loadVariant(given);
    return { variant, file: { path: variantPath(given), digest } };
  }
  if (!files.has(given))
    files.set(
      given,
      orElse(() => fileOf(given), null),
    );
  return { variant: given, file: files.get(given) ?? null };
}

/**
 * Returns the file that called `defineVariant`, if its only call is its default export. Any other file may
 * export a different variant, or be a test that must not run again.
 */
function fileOf(variant: Variant): VariantFile | null {
  const caller = DEFINED_AT.get(variant)?.split("\n")[2] ?? "";
  const place = /^\s*at (?:[^/\\]*? \()?(.+):\d+:\d+\)?$/.exec(caller)?.[1] ?? "";
  const path = place.startsWith("file:") ? fileURLToPath(place) : place;
  const text = sourceAt(path) ?? "";
  const isExported = /^(export default|module\.exports =) defineVariant\(/m.test(text);
  if (!isExported || text.split("defineVariant(").length !== 2) return null;
  return { path: variantPath(path), digest: loadVariant(path).digest };
}

/** Looks in the working directory and above the failure file, so a project may be moved or cloned. */
function locateFiles(stored: FailureFile, argument: string, cwd: string): FailureFile {
  const find = (recorded: string, what: string): string => {
    const found = [cwd, ...foldersAbove(realpathSync(resolve(cwd, argument)))]
      .map((folder) => variantPath(recorded, folder))
      .find((path) => sourceAt(path) !== null);
    if (found !== undefined) return found;
    throw new UsageError(
      `${argument}: cannot find its ${what} ${recorded}. Run this command in the project that has that file`,
    );
  };
  const { stepCheck = "" } = stored.scenario;
  const file = isVariantPath(stepCheck)
    ? { ...stored, scenario: { ...stored.scenario, stepCheck: find(stepCheck, "property") } }
    : stored;
  if (file.variant === null || !isVariantPath(file.variant)) return file;
  return { ...file, variant: find(file.variant, "variant") };
}

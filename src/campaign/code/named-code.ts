/** The code that a stored file can name. The core lists its kinds here, and extensions add theirs. */
import type { RealKafka } from "../../cluster/backend.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isVariantPath } from "../../trial/variant/names.ts";

/** A file, command or setting through which a trial runs something other than the simulator. */
export interface NamedCode {
  /** For example `variant` or `JVM option`. */
  readonly kind: string;
  /** Its path, command line or value. */
  readonly name: string;
  /** Its file, if nothing else in the stored file decides what it does. One that we ship needs no trust. */
  readonly path?: string | undefined;
  /** True for an unmodified release of Kafka or ZooKeeper, or a part of one. It needs no trust. */
  readonly isRelease?: boolean;
  /** True for the copy of a property, which is a stored file too, and needs trust of its own. */
  readonly isCopy?: boolean;
  /** Removes it from a scenario. Only code that changes no event of a trial has this. */
  readonly removeFrom?: (scenario: Scenario) => Scenario;
}

/** The fields that can name code. A failure file has all of them, and a journal has no scenario. */
export interface CodeSource extends Partial<RealKafka> {
  readonly variant?: string | null;
  readonly scenario?: Scenario;
}

/** What an extension declares about the code in its parts of a stored file. */
export interface CodeOwner {
  /** Lists the code that they make a trial run. It must not run any. */
  codeIn?(source: CodeSource): NamedCode[];
  /** The scenario fields that can name its code on the model, such as `producers.keySchema`. */
  readonly codeFields?: readonly string[];
}

/** Lists the code without loading any. */
export function codeIn(source: CodeSource, extensions: readonly CodeOwner[]): NamedCode[] {
  const { variant, scenario } = source;
  const predicate = scenario?.stepCheck;
  return [
    ...(isVariantPath(variant) ? [fileCode("variant", variant as string)] : []),
    ...(isVariantPath(predicate)
      ? [{ ...fileCode("predicate", predicate as string), removeFrom: withoutPredicate }]
      : []),
    ...extensions.flatMap((extension) => extension.codeIn?.(source) ?? []),
  ];
}

export function fileCode(kind: string, path: string): NamedCode {
  return { kind, name: path, path };
}

/** Returns the part of `code` that `own` does not have. */
export function beyond(own: readonly NamedCode[], code: readonly NamedCode[]): NamedCode[] {
  const known = new Set(own.map(describeCode));
  return code.filter((part) => !known.has(describeCode(part)));
}

/** True for a version such as 3.9 or 4.1.0, as opposed to a path or any other text. */
export function isVersion(name: string): boolean {
  return /^\d+(\.\d+){1,3}$/.test(name);
}

export function distinct(all: readonly NamedCode[]): NamedCode[] {
  return [...new Map(all.map((code) => [describeCode(code), code])).values()];
}

/** Removes a `stepCheck` that is the user's own. It changes no event. */
export function withoutPredicate(scenario: Scenario): Scenario {
  const { stepCheck, ...rest } = scenario;
  return isVariantPath(stepCheck) ? rest : scenario;
}

/** The code at `path`, which is next to a failure file that records a failed property. */
export function propertyCopy(path: string): NamedCode {
  return { kind: "property", name: path, isCopy: true };
}

/** For example `the variant ./majority.ts`. */
export function describeCode({ kind, name }: NamedCode): string {
  return onOneLine(`the ${kind} ${name}`);
}

/** Escapes the characters with which a name could hide itself or imitate another line. */
export function onOneLine(text: string): string {
  return text.replace(
    /[\p{C}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u${character.codePointAt(0)?.toString(16).padStart(4, "0")}`,
  );
}

/**
 * Keeps the source of a failed predicate or invariant next to its failure file, so that `shrink` and
 * `explain --why` can run it on other trials. A failure file itself never contains code.
 */

import { compileFunction } from "node:vm";
import type { PropertyCode } from "../../trial/failure/property-code.ts";
import type { OwnCheck } from "../../trial/own-parts.ts";
import type { TrialResult } from "../../trial/result.ts";
import { orElse } from "../../util/or-else.ts";
import { guarded } from "../guarded-invariant.ts";
import { withFormerFields } from "./former-result.ts";
import { ModuleLoader } from "./load-module.ts";

export interface PropertyFile {
  /** An absolute path. */
  readonly path: string;
  /** The name of the invariant whose `attach` the file exports. Absent if it exports a predicate. */
  readonly invariant?: string | undefined;
}

const HEADER = `// A copy of the function that failed, which "trial shrink" and "trial explain --why" run.
// If it uses other names from its test, define or import them here.`;

export const NEEDS_PARTS =
  "its second argument exists only in the property. Read result.scenario instead";

/** A changed trial no longer consists of the parts that were generated. */
const NO_PARTS = new Proxy(
  {},
  {
    get(): never {
      throw new Error(NEEDS_PARTS);
    },
  },
);

export function propertyPathOf(failurePath: string): string {
  return failurePath.replace(/(\.json)?$/, ".property.mjs");
}

/** Returns the text of a module that exports the function, or null if it has no source, as after `bind`. */
export function propertyText(code: (...args: never[]) => unknown): string | null {
  // The source of a method is valid only inside an object.
  const expression = [String(code), `Object.values({ ${code} })[0]`].find((text) =>
    orElse(() => compileFunction(`(${text})`), null),
  );
  return expression === undefined ? null : `${HEADER}\nexport default ${expression};\n`;
}

/**
 * Notices when a copy uses a name that only its test defines. The ReferenceError is not enough, because the
 * code may catch it, and then answer differently than in its test.
 */
class NameWatch {
  missing: string | undefined;
  /** A scope must be an ordinary object, so the proxy is its prototype. */
  readonly scope: object = Object.create(
    new Proxy(
      {},
      {
        has: (_, name) => {
          if (!(name in globalThis)) this.missing ??= String(name);
          return false;
        },
      },
    ),
  );
}

/** Throws if the file cannot be loaded. */
export function loadProperty({ path, invariant }: PropertyFile): PropertyCode {
  const names = new NameWatch();
  const code = new ModuleLoader(path).load(names.scope).default;
  if (typeof code !== "function") throw new TypeError("its default export is not a function");
  const missingName = (): string | undefined => names.missing;
  if (invariant === undefined) {
    const predicate = (result: TrialResult): unknown => {
      names.missing = undefined;
      try {
        const answer: unknown = code(withFormerFields(result), NO_PARTS);
        if (names.missing === undefined) return answer;
      } catch (error) {
        if (names.missing === undefined) throw error;
      }
      throw new ReferenceError(`${names.missing} is not defined`);
    };
    return { own: {}, predicate, missingName };
  }
  const attachCopy = guarded(invariant, (observers, fail) => code(observers, fail), new Set());
  const attach: OwnCheck["attach"] = (observers, fail) => {
    names.missing = undefined;
    return attachCopy(observers, (...failure) => {
      if (names.missing === undefined) fail(...failure);
    });
  };
  return { own: { checks: [{ name: invariant, attach }] }, missingName };
}

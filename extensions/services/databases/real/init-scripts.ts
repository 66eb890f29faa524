/** Reads a service's init scripts. */
import { readFileSync } from "node:fs";
import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import type { Flow } from "../../../../src/sim/index.ts";
import { SetupError } from "./server-kind.ts";

/** Goose, sql-migrate and dbmate keep the reverse of a migration in the same file. */
const DOWN_MIGRATION = /^-- *(\+goose +|\+migrate +|migrate:)down\b[\s\S]*/im;

/** Calls `run` with the text of each script. Throws a SetupError that names the file. */
export function* runInitScripts(spec: ServiceSpec, run: (text: string) => Flow<void>): Flow<void> {
  for (const file of spec.init ?? []) {
    try {
      yield* run(
        readFileSync(file, "utf8")
          .replace(/^\uFEFF/, "")
          .replace(DOWN_MIGRATION, ""),
      );
    } catch (error) {
      if (!(error instanceof SetupError || "syscall" in (error as Error))) throw error;
      throw new SetupError(`${file}: ${(error as Error).message}`);
    }
  }
}

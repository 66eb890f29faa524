/** The subjects of the tests. A file's folder decides its subject. */
import { readFileSync } from "node:fs";

const core = JSON.parse(readFileSync(new URL("../tsconfig.core.json", import.meta.url), "utf8"));

/** The folders whose code and tests work without the extensions. */
export const CORE_FOLDERS: readonly string[] = [...core.include, "properties", "scenarios"];

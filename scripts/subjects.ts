/** The subjects of the tests. A file's folder decides its subject. */
import { readFileSync } from "node:fs";

const core = JSON.parse(readFileSync(new URL("../tsconfig.core.json", import.meta.url), "utf8"));

/** The folders whose code and tests work without the extensions. */
export const CORE_FOLDERS: readonly string[] = [...core.include, "properties", "scenarios"];

/** The folders that hold the product's source. */
export const SOURCE_FOLDERS: readonly string[] = ["src", "extensions", "entries"];

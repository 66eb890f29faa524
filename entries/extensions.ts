/** The extensions that the exports, the workers and the command pass to the core. */
import { REAL_KAFKA } from "../extensions/real-kafka/extension.ts";
import { SERVICES } from "../extensions/services/extension.ts";
import type { Extension } from "../src/campaign/extension.ts";
import { VARIANT_FILES } from "../src/campaign/variants/variant-files.ts";

export const EXTENSIONS: readonly Extension[] = [SERVICES, REAL_KAFKA, VARIANT_FILES];

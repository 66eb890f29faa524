/** The extensions of the test APIs, which also read settings files. The workers do not need that reader. */
import { SETTINGS_FILES_CLI } from "../extensions/settings-files/cli/extension.ts";
import type { Extension } from "../src/campaign/extension.ts";
import { EXTENSIONS } from "./extensions.ts";

export const TEST_EXTENSIONS: readonly Extension[] = [...EXTENSIONS, SETTINGS_FILES_CLI];

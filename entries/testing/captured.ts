/** Runs the command line with all extensions in-process in a temporary folder, and captures its output. */
import { TestFolder as CoreFolder } from "../../src/cli/testing/captured.ts";
import { COMMAND_EXTENSIONS } from "../command-extensions.ts";

export type { Captured } from "../../src/cli/testing/captured.ts";

export class TestFolder extends CoreFolder {
  override extensions = COMMAND_EXTENSIONS;
}

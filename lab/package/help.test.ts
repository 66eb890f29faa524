/** The help of the whole command. After a deliberate change, `npx --no -- vitest run --update` rewrites the file. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { buildProgram } from "../../src/cli/cli.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test("each command has its stored help, whichever extension registers it or its flags", async () => {
  const { commands } = buildProgram({ extensions: folder.extensions }, () => {});
  const pages = [(await folder.trial("--help")).out];
  for (const command of commands) pages.push((await folder.trial("help", command.name())).out);
  await expect(pages.join("\n")).toMatchFileSnapshot("testing/help.txt");
});

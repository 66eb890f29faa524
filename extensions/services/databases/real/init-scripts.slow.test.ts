import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { temporaryFolder } from "../../../runtime/temporary-folder.ts";
import { runInitScripts } from "./init-scripts.ts";

it.each(["+goose Down", "+migrate Down", "migrate:down"])("a script ends at -- %s", (marker) => {
  const { path, remove } = temporaryFolder("init");
  onTestFinished(remove);
  const file = join(path, "1.sql");
  writeFileSync(file, `create table a ();\n-- ${marker}\ndrop table a;`);
  const texts = runInitScripts({ init: [file] }, function* (text) {
    yield text;
  });
  expect([...texts]).toEqual(["create table a ();\n"]);
});

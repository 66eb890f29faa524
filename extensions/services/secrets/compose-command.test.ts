import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { mapSecretFiles } from "../../../src/scenario/applications/secret-references.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { ProjectFiles } from "../infer/project-files.ts";
import { surveyOf } from "../infer/survey.ts";
import { readSecrets } from "./read-secrets.ts";

test.each([
  "[node, app.js, --key, made-up-1, -pmade-up-2]",
  `"sh -c 'sleep 1; node app.js --key made-up-1 -pmade-up-2'"`,
])("the arguments in %s become references to the same values", (command) => {
  const { path, remove } = temporaryFolder("compose");
  onTestFinished(remove);
  writeFileSync(
    join(path, "compose.yaml"),
    `services: { shop: { build: ., command: ${command} } }`,
  );
  writeFileSync(join(path, "package.json"), "{}");
  writeFileSync(join(path, "app.js"), "");
  const [{ entry }] = surveyOf(new ProjectFiles(path)).applications;
  expect(JSON.stringify(entry)).not.toContain("made-up");
  const scenario = mapSecretFiles({ apps: [entry], services: [] }, (file) => join(path, file));
  const { values } = readSecrets(scenario);
  expect(scenario.apps[0].args.map((word) => values.get(word) ?? word)).toEqual([
    "--key",
    "made-up-1",
    "-pmade-up-2",
  ]);
});

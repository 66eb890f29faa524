import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { sourcesIn } from "./project.ts";

it("watches the sources of modules that are named like output folders", () => {
  const { path, remove } = temporaryFolder("project");
  onTestFinished(remove);
  const sources = [
    ".mvn/maven.config",
    "build/pom.xml",
    "build/src/main/java/B.java",
    "store/src/main/java/A.java",
  ];
  for (const name of [
    ...sources,
    ".mvn/wrapper/a.jar",
    "store/last.json",
    "target/generated/C.java",
  ]) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), "");
  }
  const found = sourcesIn(path, false).map((one) => relative(path, one));
  expect(found.sort()).toEqual(sources);
});

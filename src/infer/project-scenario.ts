/** The scenario for a project's folder. It is inferred again whenever one of its files changes. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { TOOL } from "../campaign/version.ts";
import { cacheFolder } from "../runtime/cache-folder.ts";
import { stampOf } from "../runtime/jvm/cache.ts";
import { type InferenceTools, inferScenario } from "./infer.ts";
import { ProjectFiles } from "./project-files.ts";

/** The file that `--write` creates in the project's folder. */
export const PROJECT_SCENARIO = "trial.yaml";

/** By folder. One command may look its scenario up several times. */
const inferred = new Map<string, { readonly key: string; readonly text: string }>();

function keyOf(files: ProjectFiles): string {
  const inputs = files.paths.filter(
    (path) => path !== PROJECT_SCENARIO && !/\.(html|log|ndjson)$/.test(path),
  );
  const stamps = inputs.map((path) => stampOf(join(files.root, path)));
  return createHash("sha256")
    .update([TOOL.version, TOOL.build, files.root, ...stamps].join("\n"))
    .digest("hex")
    .slice(0, 16);
}

/** Reports what was inferred, and returns it as YAML. Throws UsageError if there is nothing to run. */
export function projectScenario(root: string, tools: InferenceTools): string {
  const files = new ProjectFiles(root);
  const key = keyOf(files);
  const known = inferred.get(root);
  if (known?.key === key) return known.text;
  const path = join(cacheFolder(), "scenarios", `${key}.yaml`);
  const text = existsSync(path) ? readFileSync(path, "utf8") : inferAndCache(files, tools, path);
  inferred.set(root, { key, text });
  const summary = text.split("\n").filter((line) => line.startsWith("# "));
  if (summary.length > 1) for (const line of summary) tools.progress(line.slice(2));
  return text;
}

/** An incomplete scenario is not cached, because installing something may complete it. */
function inferAndCache(files: ProjectFiles, tools: InferenceTools, path: string): string {
  const { text, missing } = inferScenario(files, tools);
  if (missing.length > 0) return text;
  mkdirSync(dirname(path), { recursive: true });
  const partial = `${path}.${process.pid}`;
  writeFileSync(partial, text);
  renameSync(partial, path);
  return text;
}

/** Installs real Kafka for a caller that is synchronous, such as a property or a trial with a rollout. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot } from "../../../src/campaign/library.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import type { Installation, InstallOptions } from "./installation.ts";

export interface InstallJob
  extends Partial<Pick<InstallOptions, "start" | "isRequired" | "changes">> {
  /** A release, or a folder of jars. */
  readonly install: string;
}

const installations = new Map<string, Installation>();

/** Installing is asynchronous, so it runs in a child process that this one waits for. */
export function installNow(job: InstallJob): Installation {
  const key = JSON.stringify(job);
  const known = installations.get(key);
  // A process can idle for longer than the cache keeps an image.
  if (known !== undefined && (!known.image || existsSync(known.image.folder))) return known;
  const worker = pathToFileURL(join(packageRoot(), "dist", "worker.js")).href;
  const script = `import work from ${JSON.stringify(worker)};
    const result = await work(JSON.parse(process.argv[1])).catch(({ message }) => ({ error: message }));
    console.log(JSON.stringify(result));`;
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", script, key], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  const result = JSON.parse(output) as Installation | { readonly error: string };
  if ("error" in result) throw new CannotRunKafka(`cannot run real Kafka: ${result.error}`);
  installations.set(key, result);
  return result;
}

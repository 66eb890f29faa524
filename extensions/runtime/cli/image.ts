/** Builds the Containerfile's full image from this very package, once for each version of its files. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { temporaryFolder } from "../temporary-folder.ts";
import { type Engine, runEngine } from "./engine.ts";

const PARTS = [
  ...["Containerfile", "package.json", "package-lock.json"],
  ...["bin", "dist", "scenarios", "claims"],
];
/** These were compiled for this machine, or are of no use to the command. */
const LEFT_OUT = /^dist\/(agents\/|kernel-|types|build-record\.json$)/;

function packageFolder(from = dirname(fileURLToPath(import.meta.url))): string {
  return existsSync(join(from, "package.json")) || dirname(from) === from
    ? from
    : packageFolder(dirname(from));
}

function filesAt(root: string, path: string): string[] {
  const status = statSync(join(root, path), { throwIfNoEntry: false });
  if (status === undefined || LEFT_OUT.test(path)) return [];
  if (!status.isDirectory()) return [path];
  const names = readdirSync(join(root, path)).sort();
  return names.flatMap((name) => filesAt(root, `${path}/${name}`));
}

/** Returns the image's name, or null if the user interrupted its build. Throws UsageError. */
export async function ensureImage(engine: Engine, io: Io): Promise<string | null> {
  const own = process.env["KAFKA_TRIAL_IMAGE"];
  if (own) return own;
  const root = packageFolder();
  const files = PARTS.flatMap((part) => filesAt(root, part));
  const digest = createHash("sha256");
  for (const file of files) digest.update(`${file}\0`).update(readFileSync(join(root, file)));
  const image = `localhost/kafka-trial-full:${digest.digest("hex").slice(0, 12)}`;
  if (spawnSync(engine.command, ["image", "inspect", image], { stdio: "ignore" }).status === 0)
    return image;

  io.err(`building the image ${image} with ${engine.command} (once)\n`);
  const context = temporaryFolder("image");
  try {
    for (const file of files) cpSync(join(root, file), join(context.path, file));
    const file = join(context.path, "Containerfile");
    const words = ["build", "--target=full", `--tag=${image}`, `--file=${file}`, context.path];
    // Standard output is for the command's result.
    const code = await runEngine(
      engine,
      words,
      { stdio: ["ignore", 2, 2], hasTerminal: false },
      io,
    );
    if (code === ExitCode.INTERRUPTED) return null;
    if (code !== 0) throw new UsageError(`${engine.command} could not build the image (${code})`);
    return image;
  } finally {
    context.remove();
  }
}

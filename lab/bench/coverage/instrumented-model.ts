/** Bundles the product with a changed copy of each of the model's files. */
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import type { runSeed } from "./swarm.ts";

/** Leaves out the variants, which the unmodified model never runs, and the assertions, which never fail. */
const MODEL = /\/src\/model\/(?!variants\/|.*assertions\.ts$).*\.ts$/;

export type Instrument = (source: string, path: string) => string;

export async function instrumentedModel(instrument: Instrument): Promise<typeof runSeed> {
  const plugin: Plugin = {
    name: "instrument",
    setup: (bundler) =>
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) =>
        MODEL.test(path)
          ? { contents: instrument(readFileSync(path, "utf8"), relative(".", path)), loader: "ts" }
          : undefined,
      ),
  };
  // The benchmark's own folder is removed when it ends.
  const outfile = join(dirname(fileURLToPath(import.meta.url)), "instrumented.cjs");
  const entryPoints = ["lab/bench/coverage/swarm.ts"];
  await build({ entryPoints, outfile, bundle: true, platform: "node", plugins: [plugin] });
  return (await import(pathToFileURL(outfile).href)).default.runSeed;
}

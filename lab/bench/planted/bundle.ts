/** Bundles the property-based tests or the swarm with a model whose planted bugs can be switched on. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import type { PlantedBug } from "./bugs.ts";
import type { search } from "./search.ts";
import type { searchSwarm } from "./swarm-search.ts";

const FOLDER = resolve("lab/bench/planted");

/** Wraps the expression of each bug in a call of `plant`. One expression may contain another. */
export function withSwitches(source: string, bugs: readonly PlantedBug[]): string {
  const insertions = bugs.flatMap(({ name, site, wrong }) => {
    const [before = "", expression = "", after = ""] = site.split(/[«»]/);
    const parts = source.split(before + expression + after);
    if (parts.length !== 2) throw new Error(`${name}: its site occurs ${parts.length - 1} times`);
    const start = (parts[0] as string).length + before.length;
    const { length } = expression;
    return [
      { at: start, order: -length, text: `plant(${JSON.stringify(name)}, ` },
      { at: start + length, order: length, text: `, ${wrong})` },
    ];
  });
  return insertions
    .sort((a, b) => b.at - a.at || b.order - a.order)
    .reduce((text, { at, text: added }) => text.slice(0, at) + added + text.slice(at), source);
}

export function plantedProperties(
  project: string,
  bugs: readonly PlantedBug[],
): Promise<typeof search> {
  const tests = readdirSync(resolve(project, "properties"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".test.ts"))
    .sort()
    .map((name) => `import ${JSON.stringify(resolve(project, `properties/${name}`))};`);
  return bundled(
    project,
    bugs,
    `${tests.join("\n")}\nexport { search as default } from "./search.ts";`,
  );
}

export function plantedSwarm(bugs: readonly PlantedBug[]): Promise<typeof searchSwarm> {
  return bundled(".", bugs, 'export { searchSwarm as default } from "./swarm-search.ts";');
}

/** Returns the default export of the module whose source is `contents`. */
async function bundled<Export>(
  project: string,
  bugs: readonly PlantedBug[],
  contents: string,
): Promise<Export> {
  const inProject = (path: string): string => resolve(project, path);
  // This script needs Vite, which cannot be bundled into the benchmark.
  const { withSharedShapes } = await import(pathToFileURL("scripts/shared-shapes.mjs").href);
  const plugin: Plugin = {
    name: "plant",
    setup(bundler) {
      bundler.onResolve({ filter: /^(vitest|fast-check)$/ }, ({ path, importer }) =>
        importer.startsWith(inProject("properties"))
          ? { path: join(FOLDER, "collect.ts") }
          : { path, external: true },
      );
      bundler.onLoad({ filter: /\/(src|extensions)\/.*\.ts$/ }, ({ path }) => {
        const own = bugs.filter(({ file }) => inProject(`src/model/${file}`) === path);
        const source = withSwitches(readFileSync(path, "utf8"), own);
        const header = `import { plant } from ${JSON.stringify(join(FOLDER, "switches.ts"))};`;
        return { contents: withSharedShapes(path, source) + header, loader: "ts" };
      });
    },
  };
  // The benchmark's own folder is removed when it ends.
  const outfile = join(dirname(fileURLToPath(import.meta.url)), "planted.mjs");
  await build({
    stdin: { contents, resolveDir: FOLDER },
    alias: { "kafka-trial": inProject("src/api/index.ts") },
    banner: {
      js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);',
    },
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    plugins: [redirects(inProject), plugin],
  });
  return (await import(pathToFileURL(outfile).href)).default;
}

/** The tests get the benchmark's `trialProperty`, and the benchmark gets the measured checkout's sources. */
function redirects(inProject: (path: string) => string): Plugin {
  return {
    name: "redirect",
    setup(bundler) {
      bundler.onResolve({ filter: /^kafka-trial\/fast-check$/ }, () => ({
        path: join(FOLDER, "as-variant.ts"),
      }));
      bundler.onResolve({ filter: /^\.\.\/\.\.\/\.\.\/src\// }, ({ path, importer }) =>
        importer.startsWith(FOLDER) ? { path: inProject(path.replaceAll("../", "")) } : undefined,
      );
    },
  };
}

/** Finds and builds a project's Go programs. */
import { spawnSync } from "node:child_process";
import { join, posix } from "node:path";
import { UsageError } from "../../../src/util/usage-error.ts";
import { platformObstacle } from "../../runtime/platform.ts";
import { dockerCommand } from "./dockerfile.ts";
import { OWN_FOLDER, ownFolder } from "./own-folder.ts";
import type { ProjectFiles } from "./project-files.ts";
import { NOT_A_SERVICE, nameOfEntry, type RunnableModule } from "./runnable-module.ts";

const KAFKA = /"[\w.-]+\.\w+\/[^"\s]*(kafka|sarama|franz-go|goka)[^"\s]*"/;
const SOURCE = /(?<!_test)\.go$/;

/** True if the package, or one of the module's own that it imports, imports a Kafka client. */
function usesKafka(files: ProjectFiles, root: string, main: string): boolean {
  const [, name = ""] = /^module +(\S+)/m.exec(files.text(posix.join(root, "go.mod"))) ?? [];
  const packages = new Set([main]);
  for (const folder of packages) {
    const sources = files.matching(SOURCE, folder).filter((path) => posix.dirname(path) === folder);
    for (const [quoted, path = ""] of sources.flatMap((one) => [
      ...files.text(one).matchAll(/"([^"\s]+)"$/gm),
    ])) {
      if (`${path}/`.startsWith(`${name}/`))
        packages.add(posix.join(root, `.${path.slice(name.length)}`));
      else if (KAFKA.test(quoted)) return true;
    }
  }
  return false;
}

/** Programs that are named like chores are left out, unless `withChores` is set. */
export function goModules(files: ProjectFiles, withChores = false): RunnableModule[] {
  const roots = files.matching(/(^|\/)go\.mod$/).map((path) => posix.dirname(path));
  const mains = files
    .matching(SOURCE)
    .filter((path) => /^package main\b[\s\S]*^func main\(\)/m.test(files.text(path)));
  return mains.flatMap((entry) => {
    const owners = roots.filter((one) => one === "." || entry.startsWith(`${one}/`));
    const [folder] = owners.sort((a, b) => b.length - a.length);
    if (folder === undefined) return [];
    if (!withChores && NOT_A_SERVICE.test(posix.relative(folder, entry))) return [];
    const main = posix.dirname(entry);
    // Several programs in one folder are built file by file.
    const module = mains.some((one) => one !== entry && posix.dirname(one) === main) ? entry : main;
    const binary = `${OWN_FOLDER}/bin/${module === "." ? "main" : module.replace(/\W+/g, "-")}`;
    const [, ...args] = mains.length === 1 ? dockerCommand(files, folder) : [];
    return {
      module,
      folder,
      name: nameOfEntry(module),
      command: [
        posix.relative(folder, binary),
        ...args.filter(() => !args.includes("-c") && args[0] !== "run"),
      ],
      goPackage: `./${posix.relative(folder, module)}`,
      envFiles: [],
      usesKafka: usesKafka(files, folder, main),
      obstacle: null,
    };
  });
}

/** Builds the module if it is a Go program. Returns why that failed, or null. Throws UsageError. */
export function buildGo(
  root: string,
  { folder, command = [], goPackage }: RunnableModule,
  announce: () => void,
): string | null {
  if (goPackage === undefined) return null;
  const obstacle = platformObstacle("a Go program");
  if (obstacle !== null) throw new UsageError(obstacle);
  announce();
  ownFolder(root);
  // Without the commit in it, a binary stays the same until its sources change.
  const args = ["build", "-buildvcs=false", "-o", command[0] as string, goPackage];
  const { error, status, stderr } = spawnSync("go", args, {
    cwd: join(root, folder),
    encoding: "utf8",
  });
  if (error !== undefined) return `go cannot be run (${error.message}): install Go`;
  const reasons = stderr.split("\n").filter((line) => !/^(#|go: downloading|$)/.test(line));
  return status === 0 ? null : `go build ${goPackage} fails: ${reasons.slice(0, 2).join(" ")}`;
}

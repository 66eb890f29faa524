/** Finds the modules of a scenario that need the real `node`, by starting them without it. */

import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { platformObstacle } from "../../runtime/platform.ts";
import { isJava } from "../jvm/application.ts";
import { obstacleOfCommand } from "../native/application.ts";
import { commandOfModule, mayNeedRealNode } from "../native/real-node.ts";
import { type Feature, withMissedFeatures } from "../node/missed-features.ts";
import { probeStartup } from "./application-probe.ts";

/** A valid entry of `apps`, before its defaults are filled in. */
interface Written {
  readonly module: string;
  readonly command?: readonly string[];
}

/** Libraries often try these and do without them, so they count only if the application then fails. */
const OFTEN_OPTIONAL: readonly Feature[] = ["a native add-on", "child processes"];

const isCandidate = ({ module, command }: Written): boolean =>
  command === undefined && !isJava(module) && mayNeedRealNode(module);

/** Turns each module that needs the real `node` into a command. The scenario must be valid. Throws UsageError. */
export function withRealNode(file: ScenarioFile): ScenarioFile {
  const apps = file.value["apps"] as readonly Written[];
  if (!apps.some(isCandidate)) return file;
  const [{ applications }, missed] = withMissedFeatures(() => probeStartup(file, () => false));
  const changed = apps.map((app, i) => {
    const { name = "", instances = [] } = applications[i] ?? {};
    const [feature] = instances.flatMap(({ name: machine, failure, worked }) =>
      [...(missed.get(machine) ?? [])].filter(
        (one) => !OFTEN_OPTIONAL.includes(one) || failure !== null || !worked,
      ),
    );
    const refusal =
      feature && platformObstacle(`${name} uses ${feature}, so it runs on the real node, which`);
    if (refusal) throw new UsageError(refusal);
    const real = feature === undefined ? null : commandOfModule(app.module);
    if (real === null || obstacleOfCommand({ ...real, args: [], env: {} }) !== null) return app;
    return { ...app, ...real, name, note: `runs on the real node, because it uses ${feature}` };
  });
  if (changed.every((app, i) => app === apps[i])) return file;
  // The probe ends at the first application that cannot start, so there may be others.
  return withRealNode({ ...file, value: { ...file.value, apps: changed } });
}

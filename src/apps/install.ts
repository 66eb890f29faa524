/** Makes applications known to trials of this process. */

import { decompress } from "./compression.ts";
import { provideApplications } from "./host/application-runtime.ts";
import { isJava, launchJar, obstacleOfJava } from "./jvm/application.ts";
import { loginBy } from "./login.ts";
import { launch } from "./node/application.ts";
import { firstComment } from "./node/source.ts";
import { serviceOf } from "./services/index.ts";
import { watch } from "./watch.ts";

/** Large services take long to start, and a JVM has a watchdog of its own, which names the thread. */
const LONGEST_WITH_JAVA_MS = 120_000;

export function installApplications(longestTurnMs?: number): void {
  provideApplications({
    decompress,
    login: loginBy,
    prepare: (module) => (isJava(module) ? obstacleOfJava(module) : null),
    launch: (host) => (isJava(host.module) ? launchJar(host) : launch(host)),
    service: serviceOf,
    sentence: firstComment,
    watch: (world, modules, hung) =>
      watch(
        world,
        hung,
        longestTurnMs ?? (modules.some(isJava) ? LONGEST_WITH_JAVA_MS : undefined),
      ),
  });
}

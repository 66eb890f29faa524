/** Makes a project's folder valid wherever a scenario is expected. */
import { provideProjects } from "../../../campaign/library.ts";
import { projectScenario } from "./project-scenario.ts";
import { isOpenScenario, PROJECT_SCENARIO } from "./starter.ts";

export function installInference(): void {
  const progress = (text: string): void => void process.stderr.write(`${text}\n`);
  provideProjects({
    fileName: PROJECT_SCENARIO,
    isOpen: isOpenScenario,
    complete: (folder, saved, prepare) => projectScenario(folder, saved, { prepare, progress }),
  });
}

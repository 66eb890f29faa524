/** Makes a project's folder valid wherever a scenario is expected. */
import { provideProjects } from "../campaign/library.ts";
import { projectScenario } from "./project-scenario.ts";

export function installInference(): void {
  const progress = (text: string): void => void process.stderr.write(`${text}\n`);
  provideProjects((folder, prepare) => projectScenario(folder, { prepare, progress }));
}

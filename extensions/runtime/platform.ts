/** The platforms on which other programs can run in virtual time, and what to do on the rest. */

export const ARCHITECTURES = ["x64", "arm64"] as const;
export type Architecture = (typeof ARCHITECTURES)[number];

/** Ends each refusal that the container solves. The command line then prints the whole command. */
export const USE_CONTAINER =
  "Run it in a Linux container, with trial --container (for tests, trial --container exec)";

/** `--container` sets this variable to the folders that it has mounted. */
export const IN_CONTAINER = "KAFKA_TRIAL_IN_CONTAINER";

export const isInContainer = (): boolean => IN_CONTAINER in process.env;

/** The Python environment that the container prefers, because a project's usual one may be for macOS. */
export const LINUX_ENVIRONMENT = ".venv-linux";

const SYSTEMS: { readonly [platform: string]: string } = {
  darwin: "macOS",
  linux: "Linux",
  win32: "Windows",
};

export const systemName = (): string => SYSTEMS[process.platform] ?? process.platform;

/** Returns why this machine cannot run a feature, or null. `feature` is the subject of the sentence. */
export function platformObstacle(feature: string, isInImage = true): string | null {
  if (!ARCHITECTURES.some((one) => one === process.arch)) {
    return `${feature} needs Linux on x86-64 or arm64, and this is ${systemName()} on ${process.arch}`;
  }
  if (process.platform === "linux") return null;
  const reason = `${feature} needs Linux, and this is ${systemName()}`;
  if (process.platform === "win32") return `${reason}. Run kafka-trial in WSL 2`;
  if (isInImage) return `${reason}. ${USE_CONTAINER}`;
  return `${reason}. The image of --container does not include it, so use a Linux machine`;
}

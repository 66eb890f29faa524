/** Releases of Kafka on whose own code trials have been tried. */
import { CannotRunKafka } from "./limits.ts";

/** By what people call them: as on Maven Central; the first unless another is asked for. */
const RELEASES: { readonly [name: string]: string } = {
  "4.4": "4.4.0",
  "4.0": "4.0.0",
  "3.9": "3.9.2",
};

/** `4.4` or `4.4.0`. Throws CannotRunKafka on a release that trials have not been tried on. */
export function releaseNamed(name = "4.4"): string {
  const release = RELEASES[name] ?? Object.values(RELEASES).find((one) => one === name);
  if (release !== undefined) return release;
  const known = Object.keys(RELEASES).join(", ");
  throw new CannotRunKafka(`--kafka ${name}: Kafka's own code runs as one of ${known}`);
}

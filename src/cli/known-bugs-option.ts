/** The flag `--allow-known-bugs`, which every command that decides a result takes. */
import { Option } from "commander";

export function allowKnownBugsOption(): Option {
  return new Option(
    "--allow-known-bugs",
    "do not fail on the harm of Kafka's known bugs, even under --fail-on",
  );
}

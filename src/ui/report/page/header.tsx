/** The page header: status, scenario and seed. */

import { formatBackend } from "../../../analysis/summary/format-cluster.ts";
import type { Micros } from "../../../sim/index.ts";
import { briefly } from "../../../trial/phrases.ts";
import { colorStatus, type LabeledStatus, statusLabel } from "../../../trial/status.ts";
import { describeVariant } from "../../../trial/variant/names.ts";
import type { Recording } from "../recording/format.ts";
import { switchTheme } from "./theme.ts";

export function Header({ recording }: { readonly recording: Recording }) {
  const { trial } = recording;
  return (
    <header class="top">
      <Badge {...recording.summary} />
      <span class="name">{trial.scenario.name}</span>
      <span class="seed">seed {trial.seed}</span>
      <span class="seed">{formatBackend(trial.scenario, trial.real ?? null, trial.zookeeper)}</span>
      {trial.variant !== null && <span class="seed">{describeVariant(trial.variant)}</span>}
      <span class="brand">kafka-trial</span>
      <ThemeButton />
    </header>
  );
}

interface BadgeProps extends LabeledStatus {
  /** The longest outage, for a page that is about availability. A pass with one is not green. */
  readonly outage?: Micros;
}

export function Badge({ outage = 0, ...labeled }: BadgeProps) {
  if (labeled.status === "passed" && !labeled.hasFailed && outage > 0) {
    return <strong class="badge outage">NO LOSS, {briefly(outage)} OUTAGE</strong>;
  }
  return <strong class={`badge ${colorStatus(labeled)}`}>{statusLabel(labeled)}</strong>;
}

export function ThemeButton() {
  return (
    <button
      type="button"
      class="theme"
      aria-label="Switch between light and dark"
      onClick={switchTheme}
    >
      ◐
    </button>
  );
}

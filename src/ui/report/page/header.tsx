/** The page header: status, scenario and seed. */
import { STATUS_LABELS, type Status } from "../../../trial/status.ts";
import type { Recording } from "../recording/format.ts";

export function Header({ recording }: { readonly recording: Recording }) {
  const { trial } = recording;
  return (
    <header class="top">
      <Badge status={trial.status} />
      <span class="name">{trial.scenario.name}</span>
      <span class="seed">seed {trial.seed}</span>
      {trial.variant !== null && <span class="seed">planted bug {trial.variant}</span>}
      <span class="brand">kafka-trial</span>
      <ThemeButton />
    </header>
  );
}

export function Badge({ status }: { readonly status: Status }) {
  return <strong class={`badge ${status}`}>{STATUS_LABELS[status]}</strong>;
}

export function ThemeButton() {
  return (
    <button
      type="button"
      class="theme"
      aria-label="Switch between light and dark"
      onClick={() => {
        const { dataset } = document.documentElement;
        const dark =
          dataset["theme"] === "dark" ||
          (dataset["theme"] === undefined && matchMedia("(prefers-color-scheme: dark)").matches);
        dataset["theme"] = dark ? "light" : "dark";
        dispatchEvent(new Event("trial-theme"));
      }}
    >
      ◐
    </button>
  );
}

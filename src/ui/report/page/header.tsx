/** The line on top: verdict, scenario, seed. */
import type { Recording } from "../recording/format.ts";

export function Header({ recording }: { readonly recording: Recording }) {
  const { trial } = recording;
  const clause = trial.violations.length === 0 ? trial.outside[0]?.clause : undefined;
  return (
    <header class="top">
      <Badges recording={recording} />
      {clause !== undefined && <strong class="badge outside">OUTSIDE {clause}</strong>}
      <span class="name">{trial.scenario.name}</span>
      <span class="seed">seed {trial.seed}</span>
      {trial.variant !== null && <span class="seed">variant {trial.variant}</span>}
      <span class="brand">kafka-trial</span>
      <ThemeButton />
    </header>
  );
}

/** What was lost, and the verdict: green only where nothing is. */
export function Badges({ recording }: { readonly recording: Recording }) {
  const { trial } = recording;
  const { text, tone } = recording.headline;
  const isLossAllowed = tone === "bad" && trial.verdict === "held";
  return (
    <>
      {isLossAllowed && <strong class="badge violated">{text.toUpperCase()}</strong>}
      <strong class={`badge ${isLossAllowed ? "" : trial.verdict}`}>
        {trial.verdict.toUpperCase()}
      </strong>
    </>
  );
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

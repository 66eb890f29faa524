/** Playground entry point: parses the link, shows the prerecorded opening and starts the engine. */
import { render } from "preact";
import type { Answer } from "../engine/tape.ts";
import { plansOf } from "../state/plans.ts";
import { readAddress } from "./address.ts";
import { App } from "./app.tsx";
import { Session } from "./session.ts";
import "./style.css";

interface Opening {
  /** The scene that was prerecorded. */
  readonly scene: string;
  readonly answer: Answer;
}

const { place, problem } = readAddress();
const recorded = document.getElementById("opening")?.textContent?.trim() ?? "";
const opening = recorded === "" ? null : (JSON.parse(recorded) as Opening);
const isAtStart = place.story === null && (place.t ?? 0) === 0;
// If the scene matches, the first frame does not have to wait for the engine.
const isRecorded = isAtStart && opening?.scene === plansOf(place, null)[0]?.scene.join("\n");
const session = new Session(place, isRecorded ? (opening?.answer ?? null) : null);
const { dataset } = document.documentElement;
void session.open(place, problem).then(() => {
  dataset["live"] = String(Math.round(performance.now()));
});
render(<App session={session} />, document.getElementById("root") as HTMLElement);
requestAnimationFrame(() => {
  dataset["opened"] = String(Math.round(performance.now()));
});
addEventListener("popstate", () => {
  const next = readAddress();
  void session.open(next.place, next.problem);
});

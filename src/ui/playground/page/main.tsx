/** Playground entry point: parses the link, shows the prerecorded opening and starts the engine. */
import { render } from "preact";
import type { Answer } from "../engine/tape.ts";
import { lessonNamed } from "../lessons/lessons.ts";
import { type LinkState, readLink } from "../state/link.ts";
import { sceneOf } from "../state/settings.ts";
import { App } from "./app.tsx";
import { Session } from "./session.ts";
import "./style.css";

interface Opening {
  /** The scene that was prerecorded. */
  readonly scene: string;
  readonly answer: Answer;
}

function readPlace(): { place: LinkState; error: string | null } {
  const open = document.documentElement.dataset["open"];
  const hash = location.hash.length > 1 ? location.hash : `#${open ?? ""}`;
  try {
    return { place: readLink(hash), error: null };
  } catch (error) {
    return { place: readLink(""), error: (error as Error).message };
  }
}

const { place, error } = readPlace();
const recorded = document.getElementById("opening")?.textContent?.trim() ?? "";
const opening = recorded === "" ? null : (JSON.parse(recorded) as Opening);
const scene = sceneOf(place.settings, lessonNamed(place.lesson)?.stage).join("\n");
// If the scene matches, the first frame does not have to wait for the engine.
const session = new Session(place, opening?.scene === scene ? opening.answer : null);
session.error = error;
render(<App session={session} />, document.getElementById("root") as HTMLElement);
requestAnimationFrame(() => {
  document.documentElement.dataset["opened"] = String(Math.round(performance.now()));
  void session.open(place).then(() => {
    if (error !== null) session.error = error;
    session.changed();
    document.documentElement.dataset["live"] = String(Math.round(performance.now()));
  });
});
addEventListener("popstate", () => void session.open(readPlace().place));

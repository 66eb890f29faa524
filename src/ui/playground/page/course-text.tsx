/** Shows the actions as editable, replayable text, one per line, and as a story for the terminal. */

import type { RefObject } from "preact";
import { useState } from "preact/hooks";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { actionsText, readActions, storyText } from "../state/acts.ts";
import { sceneOf } from "../state/settings.ts";
import { useShared } from "./context.ts";

export function CourseText({ dialog }: { readonly dialog: RefObject<HTMLDialogElement | null> }) {
  const { session, texts } = useShared();
  const { ui } = texts;
  const known = actionsText(session.place.actions);
  const [written, setWritten] = useState<string | null>(null);
  const [problem, setProblem] = useState("");
  const text = written ?? known;
  const play = () => {
    try {
      const actions = readActions(text);
      setProblem("");
      setWritten(null);
      dialog.current?.close();
      void session.replace(actions);
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  const scene = sceneOf(session.main.settings, session.lesson?.stage);
  const title = texts.lessons[session.place.lesson ?? ""]?.title ?? ui.free;
  return (
    <dialog ref={dialog} class="course" aria-label={ui.text}>
      <form method="dialog">
        <h2>{ui.text}</h2>
        <button type="submit">{ui.close}</button>
      </form>
      <p>{ui.textSays}</p>
      <textarea
        aria-label={ui.text}
        rows={8}
        spellcheck={false}
        value={text}
        onInput={(event) => setWritten(event.currentTarget.value)}
      />
      {problem === "" ? null : <p class="problem">{problem}</p>}
      <p class="tools">
        <button type="button" class="main" onClick={play}>
          {ui.playText}
        </button>
      </p>
      <p>
        {ui.storySays} <code>{TRIAL_COMMAND} stories ./my-story.txt --rewrite</code>
      </p>
      <pre>{storyText(title, scene, session.place.actions, session.now)}</pre>
    </dialog>
  );
}

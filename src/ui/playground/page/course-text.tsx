/** Shows the actions as editable, replayable text, one per line, and as a story for the terminal. */

import type { RefObject } from "preact";
import { useState } from "preact/hooks";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { actionText, readActions, storyText } from "../state/acts.ts";
import { type Problem, problemIn } from "../state/problem.ts";
import { problemWords } from "../texts/wording.ts";
import { useShared } from "./context.ts";

interface Draft {
  readonly known: string;
  readonly text: string;
  readonly problem: Problem | null;
}

export function CourseText({ dialog }: { readonly dialog: RefObject<HTMLDialogElement | null> }) {
  const { session, texts } = useShared();
  const { ui } = texts;
  const known = [...session.place.actions, ...session.unplayed].map(actionText).join("\n");
  // A draft belongs to the actions from which it started.
  const [draft, setDraft] = useState<Draft | null>(null);
  const { text, problem } = draft?.known === known ? draft : { text: known, problem: null };
  const play = async () => {
    let refusal: Problem | null;
    try {
      refusal = await session.replace(readActions(text));
    } catch (error) {
      refusal = problemIn(error);
    }
    setDraft(refusal && { known, text, problem: refusal });
    if (refusal === null) dialog.current?.close();
  };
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
        onInput={(event) => setDraft({ known, text: event.currentTarget.value, problem })}
      />
      {problem === null ? null : (
        <p class="problem" role="alert">
          {problemWords(texts, problem)}
        </p>
      )}
      <p class="tools">
        <button type="button" class="main" onClick={play}>
          {ui.playText}
        </button>
      </p>
      <p>
        {ui.storySays} <code>{TRIAL_COMMAND} stories ./my-story.txt --rewrite</code>
      </p>
      <pre>{storyText(title, session.main.scene, session.place.actions, session.runs.now)}</pre>
    </dialog>
  );
}

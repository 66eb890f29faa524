/** The glossary dialog, with one line per term. */
import type { RefObject } from "preact";
import { SEEN_IN } from "../lessons/glossary.ts";
import { useShared } from "./context.ts";

export function Words({ dialog }: { readonly dialog: RefObject<HTMLDialogElement | null> }) {
  const { session, texts } = useShared();
  const { ui, words, lessons } = texts;
  const open = (id: string) => {
    dialog.current?.close();
    void session.ask(id);
  };
  return (
    <dialog ref={dialog} class="words" aria-label={ui.words}>
      <form method="dialog">
        <h2>{ui.words}</h2>
        <button type="submit">{ui.close}</button>
      </form>
      <dl>
        {Object.entries(words).map(([word, description]) => (
          <div key={word}>
            <dt>{word}</dt>
            <dd>
              {description}{" "}
              <button type="button" class="link" onClick={() => open(SEEN_IN[word] ?? "")}>
                {lessons[SEEN_IN[word] ?? ""]?.title}
              </button>
            </dd>
          </div>
        ))}
      </dl>
    </dialog>
  );
}

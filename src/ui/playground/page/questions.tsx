/** Lists all lessons by chapter, plus free play. */
import type { RefObject } from "preact";
import { CHAPTERS } from "../lessons/lessons.ts";
import { STORIES } from "../lessons/stories.ts";
import { useShared } from "./context.ts";

export function Questions({ dialog }: { readonly dialog: RefObject<HTMLDialogElement | null> }) {
  const { texts, session } = useShared();
  const { ui, chapters, lessons, stories } = texts;
  const open = (id: string) => {
    dialog.current?.close();
    void session.ask(id);
  };
  return (
    <dialog ref={dialog} class="questions" aria-label={ui.questions}>
      <form method="dialog">
        <h2>{ui.questions}</h2>
        <button type="submit">{ui.close}</button>
      </form>
      <div class="chapters">
        {CHAPTERS.map((chapter) => (
          <section key={chapter.id}>
            <h3>{chapters[chapter.id]}</h3>
            <ul>
              {chapter.lessons.map(({ id }) => (
                <li key={id}>
                  <button
                    type="button"
                    aria-current={id === session.place.lesson ? "page" : undefined}
                    onClick={() => open(id)}
                  >
                    {lessons[id]?.title}
                  </button>
                </li>
              ))}
            </ul>
          </section>
        ))}
        <section>
          <h3>{ui.free}</h3>
          <p>{ui.freeSays}</p>
          <button type="button" class="main" onClick={() => open("free")}>
            {ui.free}
          </button>
        </section>
      </div>
      <details>
        <summary>{ui.deeperTitle}</summary>
        <ul class="stories">
          {STORIES.map(({ id }) => (
            <li key={id}>
              <button
                type="button"
                aria-current={id === session.story?.id ? "page" : undefined}
                onClick={() => open(`story-${id}`)}
              >
                {stories[id]?.title}
              </button>
            </li>
          ))}
        </ul>
      </details>
    </dialog>
  );
}

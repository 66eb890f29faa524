/** Presents a story as a quiz: read, guess before the decisive block, run it and compare the output. */
import { DIVIDER, type StoryBlock, type StoryPart } from "../../../stories/format.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { STORIES } from "../lessons/stories.ts";
import { useShared } from "./context.ts";
import { showBoard } from "./lesson-panel.tsx";
import { useNextFocus } from "./use-focus.ts";

export function StoryPanel() {
  const { session, texts } = useShared();
  const dock = useNextFocus();
  const { story } = session;
  if (story === null) return null;
  const words = texts.stories[story.id];
  const question = STORIES.find(({ id }) => id === story.id);
  const { step } = session;
  const guess = session.guesses[question?.block ?? -1];
  // Hide the text after the question, which would give away the answer.
  const asks = question?.block === step && guess === undefined;
  const reached = story.parts.slice(0, endOf(story.parts, asks ? step - 1 : step));
  const old = endOf(story.parts, step - 2);
  const show = (part: StoryPart, i: number) =>
    part.kind === "prose" ? (
      <Prose key={i} lines={part.lines} />
    ) : (
      <Block key={i} block={part} done={story.blocks.indexOf(part) < step} />
    );
  const next = story.blocks[step];
  return (
    <section class="lesson story">
      <h1>{words?.title}</h1>
      {old === 0 ? null : (
        <details>
          <summary>{texts.ui.before}</summary>
          {reached.slice(0, old).map(show)}
        </details>
      )}
      {reached.slice(old).map(show)}
      <div class="dock" ref={dock}>
        {question !== undefined && guess !== undefined && step === question.block + 1 ? (
          <p class="result">
            <strong class={guess === question.right ? "good" : "bad"}>
              {guess === question.right ? `✓ ${texts.ui.right}` : `✗ ${texts.ui.wrong}`}
            </strong>{" "}
            {words?.answers?.[question.right]}
          </p>
        ) : null}
        {asks ? <p>{words?.do}</p> : null}
        {asks ? (
          <fieldset class="guesses">
            <legend>{texts.ui.guess}</legend>
            {(words?.answers ?? []).map((answer, i) => (
              <button key={answer} type="button" onClick={() => session.guess(i)}>
                {answer}
              </button>
            ))}
          </fieldset>
        ) : next === undefined ? null : (
          <button
            type="button"
            class="main"
            disabled={session.busy || session.player.playing}
            onClick={() => {
              showBoard();
              void session.doStep();
            }}
          >
            {texts.ui.run}
          </button>
        )}
      </div>
      <p class="soft">
        <code>
          {TRIAL_COMMAND} stories {story.id} --show
        </code>
      </p>
    </section>
  );
}

/**
 * Returns how far the reader may see after `block` blocks: the next block and the text leading up
 * to it.
 */
function endOf(parts: readonly StoryPart[], block: number): number {
  let count = -1;
  const at = parts.findIndex((part) => part.kind === "commands" && ++count === block);
  return at < 0 ? (block < 0 ? 0 : parts.length) : at + 1;
}

/** Strips the rule codes, which matter only to people checking the model. */
function Prose({ lines }: { readonly lines: readonly string[] }) {
  const text = lines.join(" ").replace(/ \[[A-Z]+-\d[^\]]*\]/g, "");
  return (
    <p>{text.split("`").map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>))}</p>
  );
}

function Block({ block, done }: { readonly block: StoryBlock; readonly done: boolean }) {
  const commands = block.commands.map(({ text }) => text).join("\n");
  return (
    <pre class={done ? "done" : ""}>
      {commands}
      {done && block.expected.length > 0 ? `\n${DIVIDER}\n${block.expected.join("\n")}` : ""}
    </pre>
  );
}

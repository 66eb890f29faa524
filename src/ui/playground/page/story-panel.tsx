/** Presents a story as a quiz: read, guess before the decisive block, run it and compare the output. */
import { DIVIDER, type StoryBlock, type StoryPart } from "../../../stories/format.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { STORIES } from "../lessons/stories.ts";
import { proseOf } from "../state/story.ts";
import { useShared } from "./context.ts";
import { Guesses, OffPath, Result, StepButton, useGuess } from "./step-parts.tsx";
import { useNextFocus } from "./use-focus.ts";

export function StoryPanel() {
  const { session, texts } = useShared();
  const dock = useNextFocus();
  const { story, progress } = session;
  const words = texts.stories[story?.id ?? ""];
  const question = STORIES.find(({ id }) => id === story?.id);
  const answers = words?.answers ?? {};
  const guess = useGuess(question?.block ?? -1, answers);
  if (story === null) return null;
  const { step, isOffPath } = progress;
  // Hide the text after the question, which would give away the answer.
  const asks = question?.block === step && guess === undefined;
  const reached = story.parts.slice(0, endOf(story.parts, asks ? step - 1 : step));
  const old = endOf(story.parts, step - 2);
  const prose = story.parts.filter(({ kind }) => kind === "prose");
  const paragraphs = texts.prose?.[story.id]?.paragraphs ?? proseOf(story);
  const show = (part: StoryPart, i: number) =>
    part.kind === "prose" ? (
      <Prose key={i} text={paragraphs[prose.indexOf(part)] ?? ""} />
    ) : (
      <Block key={i} block={part} done={story.blocks.indexOf(part) < step && !isOffPath} />
    );
  const next = story.blocks[step];
  return (
    <section class="lesson story">
      <h1>{words?.title}</h1>
      {texts.ui.storyLanguage === "" ? null : <p class="soft">{texts.ui.storyLanguage}</p>}
      {old === 0 ? null : (
        <details>
          <summary>{texts.ui.before}</summary>
          {reached.slice(0, old).map(show)}
        </details>
      )}
      {reached.slice(old).map(show)}
      <div class="dock" ref={dock}>
        {isOffPath ? (
          <OffPath />
        ) : (
          <>
            {question?.block === step - 1 ? (
              <Result step={step - 1} answers={answers} right={question.right} description="" />
            ) : null}
            {asks ? <p>{words?.do}</p> : null}
            {asks ? <Guesses step={step} answers={answers} /> : null}
            {asks || next === undefined ? null : <StepButton step={step} label={texts.ui.run} />}
          </>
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

function Prose({ text }: { readonly text: string }) {
  return (
    <p>{text.split("`").map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>))}</p>
  );
}

function Block({ block, done }: { readonly block: StoryBlock; readonly done: boolean }) {
  const commands = block.commands.map(({ text }) => text).join("\n");
  return (
    <pre lang="en" class={done ? "done" : ""}>
      {commands}
      {done && block.expected.length > 0 ? `\n${DIVIDER}\n${block.expected.join("\n")}` : ""}
    </pre>
  );
}

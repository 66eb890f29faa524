/** Shows one message as it was sent, with Kafka's field names. */

import type { RecordedMessage } from "../recording/format.ts";
import { seconds } from "./format.ts";
import { fieldLines } from "./message-fields.ts";
import { formatMessage } from "./message-filter.ts";
import type { Timeline } from "./timeline.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

export function MessageCard({ timeline, view }: { timeline: Timeline; view: ViewModel }) {
  useView(view, () => `${view.message} ${view.window.from}`);
  const message = view.message === null ? undefined : view.window.messages[view.message];
  if (message === undefined) return null;
  const [sentAt, arrivedAt] = message as RecordedMessage;
  return (
    <div class="message-card">
      <header>
        <b>{formatMessage(timeline, view.window, message)}</b>
        <button type="button" aria-label="Close" onClick={() => view.state.set({ message: null })}>
          ×
        </button>
      </header>
      <p class="note">
        sent{" "}
        <button type="button" class="link" onClick={() => view.moveTo(sentAt)}>
          {seconds(sentAt)}
        </button>
        , {arrivedAt < 0 ? "never arrived" : "arrived "}
        {arrivedAt >= 0 && (
          <button type="button" class="link" onClick={() => view.moveTo(arrivedAt)}>
            {seconds(arrivedAt)}
          </button>
        )}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <pre tabIndex={0}>{fieldLines(message[6], "").join("\n")}</pre>
    </div>
  );
}

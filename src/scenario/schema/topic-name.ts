/** The schema of a topic's name. */
import * as z from "zod";
import { illegalTopicName } from "../../model/protocol/topic-name.ts";

export const topicName = z.string().superRefine((name, context) => {
  const message = illegalTopicName(name);
  if (message !== null) context.addIssue({ code: "custom", message });
});

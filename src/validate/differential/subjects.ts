/** All that can be compared by random steps, in the order in which it is listed. */
import { ASSIGNORS } from "./assignors/subject.ts";
import { CONTROLLER } from "./controller/subject.ts";
import { GROUPS } from "./groups/subject.ts";
import { LOG } from "./log/subject.ts";
import { PARTITIONER } from "./partitioner/subject.ts";
import { QUORUM } from "./quorum/subject.ts";
import type { Subject } from "./subject.ts";

export const SUBJECTS: readonly Subject[] = [
  CONTROLLER,
  GROUPS,
  LOG,
  ASSIGNORS,
  PARTITIONER,
  QUORUM,
];

/** All differential subjects, in display order. */
import { ASSIGNORS } from "./assignors/subject.ts";
import { CONSUMER_GROUPS } from "./consumer-groups/subject.ts";
import { CONTROLLER } from "./controller/subject.ts";
import { GROUPS } from "./groups/subject.ts";
import { LOG } from "./log/subject.ts";
import { PARTITIONER } from "./partitioner/subject.ts";
import { QUORUM } from "./quorum/subject.ts";
import type { Subject } from "./subject.ts";

export const SUBJECTS: readonly Subject[] = [
  CONTROLLER,
  GROUPS,
  CONSUMER_GROUPS,
  LOG,
  ASSIGNORS,
  PARTITIONER,
  QUORUM,
];

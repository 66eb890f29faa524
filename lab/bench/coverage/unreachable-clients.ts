/** The branches of producers, consumers and coordinators that no generated trial can take. */
import { type Entry, inFile, LIBRARY } from "./entry.ts";

export const OF_CLIENTS: readonly Entry[] = [
  inFile("clients/serializers.ts", LIBRARY, /integerOf|bytes\.length !== count|32|isSafeInteger/),
];

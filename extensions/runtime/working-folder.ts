/** The fixed name of a project. It is apart from mounts.ts, because the core cannot import Node. */

/**
 * Every program's working directory. Each `_` stands for a folder above the real one, so that a path such as
 * `../../shared` leads to the same file, however deep the project lies on this host.
 */
export const WORKING_FOLDER = "/_/_/_/_/_/_/app";
export const TOP_FOLDER = "/_";

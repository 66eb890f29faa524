/** The FileHandle returned by `fs.promises.open`: the `fs` functions bound to one descriptor. */

/** Calls the promise form of an `fs` function. */
type Promised = (name: string, ...args: unknown[]) => Promise<unknown>;

export function fileHandle(fd: number, call: Promised): object {
  const bound =
    (name: string) =>
    (...args: unknown[]) =>
      call(name, fd, ...args);
  const counted =
    (name: string, count: string) =>
    (buffer: unknown, ...args: unknown[]) =>
      call(name, fd, buffer, ...args).then((bytes) => ({ [count]: bytes, buffer }));
  return {
    fd,
    read: counted("read", "bytesRead"),
    write: counted("write", "bytesWritten"),
    readFile: bound("readFile"),
    writeFile: bound("writeFile"),
    appendFile: bound("appendFile"),
    truncate: bound("ftruncate"),
    stat: bound("fstat"),
    sync: bound("fsync"),
    datasync: bound("fdatasync"),
    close: bound("close"),
  };
}

/** What `fs.promises.open` resolves to: the functions of `fs`, bound to one descriptor. */

/** Calls the promised form of a function of `fs`. */
type Promised = (name: string, ...words: unknown[]) => Promise<unknown>;

export function fileHandle(fd: number, call: Promised): object {
  const bound =
    (name: string) =>
    (...words: unknown[]) =>
      call(name, fd, ...words);
  const counted =
    (name: string, count: string) =>
    (buffer: unknown, ...words: unknown[]) =>
      call(name, fd, buffer, ...words).then((bytes) => ({ [count]: bytes, buffer }));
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

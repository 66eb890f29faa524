/* Files, folders, links and locks. The working directory starts with old.txt, gone.txt and old/inner.txt. */
#include "show.h"

#include <dirent.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>

static char bytes[100];
static struct stat status;

static void print(const char *path) {
  int fd = open(path, O_RDONLY);
  dprintf(1, "%s: %.*s\n", path, fd < 0 ? 0 : (int)read(fd, bytes, sizeof bytes), bytes);
  close(fd);
}

static void list(const char *path) {
  struct dirent **entries;
  int count = scandir(path, &entries, NULL, alphasort);
  for (int i = 0; i < count; i++) {
    if (strcmp(entries[i]->d_name, "disks") != 0) dprintf(1, "%s has %s\n", path, entries[i]->d_name);
  }
}

static void contents(void) {
  int fd = SHOW(open("new", O_RDWR | O_CREAT | O_EXCL, 0640));
  SHOW(open("new", O_RDWR | O_CREAT | O_EXCL, 0640));
  SHOW(write(fd, "hello", 5)); SHOW(pwrite(fd, "J", 1, 0)); SHOW(lseek(fd, 0, SEEK_CUR)); SHOW(read(fd, bytes, 9));
  SHOW(pwrite(fd, "x", 1, -1)); SHOW(ftruncate(fd, 4)); SHOW(fsync(fd)); SHOW(posix_fallocate(fd, 0, 6));
  SHOW(fstat(fd, &status)); SHOW(status.st_size); SHOW(status.st_mode); SHOW(status.st_nlink);
  char *mapped = mmap(NULL, 6, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  memcpy(mapped + 4, "y!", 2);
  print("new");
  int appending = open("old.txt", O_WRONLY | O_APPEND | O_SYNC);
  SHOW(write(appending, "+", 1)); SHOW(read(appending, bytes, 1)); SHOW(sendfile(appending, fd, &(off_t){1}, 2));
  SHOW(sendfile(open("old.txt", O_WRONLY), fd, &(off_t){1}, 2));
  print("old.txt");
  SHOW(write(open("new", O_RDONLY), "x", 1)); SHOW(read(99, bytes, 1)); SHOW(fstat(fd, (void *)8));
  SHOW(dup2(fd, 50)); SHOW(fcntl(fd, F_DUPFD_CLOEXEC, 50)); SHOW(fcntl(51, F_GETFD)); SHOW(dup3(fd, fd, 0));
  SHOW(write(open("/dev/full", O_WRONLY), "x", 1)); SHOW(read(open("/dev/zero", O_RDONLY), bytes, 7));
}

static void names(void) {
  SHOW(open("none/x", O_RDONLY)); SHOW(open("new/x", O_RDONLY)); SHOW(open("new/", O_RDONLY)); SHOW(open("", O_RDONLY));
  SHOW(open("old", O_WRONLY)); SHOW(open("new", O_DIRECTORY)); SHOW(read(open("old", O_RDONLY), bytes, 1));
  SHOW(mkdir("old", 0755)); SHOW(mkdir("old/a/", 0700)); SHOW(mkdir("x/y", 0755)); SHOW(rmdir("old")); SHOW(rmdir("new"));
  SHOW(unlink("old")); SHOW(unlink("gone.txt")); SHOW(unlink("gone.txt")); SHOW(access("gone.txt", F_OK));
  SHOW(symlink("old/a", "link")); SHOW(symlink("loop", "loop")); SHOW(open("loop", O_RDONLY));
  SHOW(open("link", O_RDONLY | O_NOFOLLOW)); SHOW(readlink("link", bytes, 3)); SHOW(readlink("new", bytes, 9));
  print("link/../inner.txt");
  SHOW(rename("old/inner.txt", "link/moved")); SHOW(rename("new", "old")); SHOW(rename("old/a", "new"));
  SHOW(link("new", "gone.txt")); SHOW(stat("new", &status)); SHOW(status.st_nlink);
  ino_t number = status.st_ino;
  SHOW(rename("new", "renamed")); SHOW(stat("renamed", &status)); SHOW(status.st_ino == number);
  SHOW(chmod("renamed", 0500)); SHOW(access("renamed", X_OK)); SHOW(access("old.txt", X_OK));
  SHOW(utimensat(AT_FDCWD, "renamed", (struct timespec[]){{5, 0}, {7, 0}}, 0));
  SHOW(stat("renamed", &status)); SHOW(status.st_mtime); SHOW(status.st_mode);
  int folder = open("old/a", O_RDONLY);
  SHOW(rename("old/a", "b")); SHOW(faccessat(folder, "moved", R_OK, 0));
  list("."); list("old"); list("b");
  SHOW(fchdir(folder)); SHOW(strcmp(strrchr(getcwd(NULL, 0), '/'), "/b")); SHOW(chdir("moved")); SHOW(chdir(".."));
}

static void locks(void) {
  int fd = open("locked", O_RDWR | O_CREAT, 0600);
  SHOW(fcntl(fd, F_SETLK, &(struct flock){.l_type = F_WRLCK, .l_len = 100}));
  SHOW(fcntl(fd, F_SETLK, &(struct flock){.l_type = F_UNLCK, .l_start = 40, .l_len = 20}));
  SHOW(flock(fd, LOCK_EX)); SHOW(flock(open("locked", O_RDONLY), LOCK_SH | LOCK_NB));
  struct flock asked = {.l_type = F_RDLCK, .l_start = 50, .l_len = 20};
  SHOW(statusOf(CHILD(
    SHOW(fcntl(fd, F_SETLK, &(struct flock){.l_type = F_RDLCK, .l_len = 1}));
    SHOW(fcntl(fd, F_SETLK, &(struct flock){.l_type = F_WRLCK, .l_start = 40, .l_len = 20}));
    SHOW(fcntl(fd, F_GETLK, &asked)); SHOW(asked.l_start); SHOW(asked.l_len); SHOW(asked.l_pid == getppid()))));
  pid_t waiting = CHILD(_exit(fcntl(fd, F_SETLKW, &(struct flock){.l_type = F_WRLCK}) + 3));
  usleep(20000);
  /* Closing any descriptor of a file releases the process's locks on it. */
  close(dup(fd));
  SHOW(statusOf(waiting));
}

int main(void) {
  umask(022);
  contents();
  names();
  locks();
}

/*
 * Usage: confine FILTER UID GID PROGRAM [ARGUMENT...]
 *
 * Runs a program as a container engine does: under a seccomp filter, and as a user without capabilities.
 */
#include <fcntl.h>
#include <grp.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

int main(int count, char **words) {
  static struct sock_filter rules[BPF_MAXINSNS];
  if (count < 5) return 2;
  ssize_t size = read(open(words[1], O_RDONLY | O_CLOEXEC), rules, sizeof rules);
  struct sock_fprog filter = {size / sizeof *rules, rules};
  if (size > 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0 && setgroups(0, NULL) == 0 &&
      setgid(atoi(words[3])) == 0 && setuid(atoi(words[2])) == 0) {
    execvp(words[4], words + 4);
  }
  perror("confine");
  return 125;
}

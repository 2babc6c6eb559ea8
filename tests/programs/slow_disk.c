/*
 * Makes the transaction log of a server slow, through LD_PRELOAD. Java syncs its log with
 * fdatasync, and Meerkat also writes it with O_DSYNC. Both wait for the milliseconds in the file
 * that DISK_DELAY_FILE names. A shorter delay also applies to a call that already waits. The
 * first call that waits creates the file DISK_MARK_FILE. With ALL_SYNCS, fsync waits too.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delay_ms(void) {
  int ms = 0;
  FILE *file = fopen(getenv("DISK_DELAY_FILE"), "r");
  if (file == NULL) return 0;
  if (fscanf(file, "%d", &ms) != 1) ms = 0;
  fclose(file);
  return ms;
}

static void wait_for_disk(void) {
  if (delay_ms() > 0) close(creat(getenv("DISK_MARK_FILE"), 0600));
  for (int waited_ms = 0; waited_ms < delay_ms(); waited_ms += 10) usleep(10000);
}

int fdatasync(int fd) {
  wait_for_disk();
  return syscall(SYS_fdatasync, fd);
}

#ifdef ALL_SYNCS
int fsync(int fd) {
  wait_for_disk();
  return syscall(SYS_fsync, fd);
}
#endif

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  if (fcntl(fd, F_GETFL) & O_DSYNC) wait_for_disk();
  return syscall(SYS_pwrite64, fd, bytes, count, offset);
}

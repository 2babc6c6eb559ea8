// Runs a program whose disk can be slow: slow_disk <flag> <program> [argument...]
//
// While the file <flag> has a number, each sync and each synchronous write of the program waits for
// as many milliseconds; with -1, forever. The first one creates <flag>.hit. Seccomp holds these
// calls, because Go makes them without libc.
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REPORT(call) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)

static void fail(const char *message) {
  perror(message);
  exit(1);
}

// Returns a descriptor that reports the calls of this process and its descendants.
static int intercept(void) {
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      REPORT(SYS_fsync),
      REPORT(SYS_fdatasync),
      REPORT(SYS_pwrite64),
      REPORT(SYS_pwritev),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) fail("Cannot give up privileges");
  int calls =
      syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
  if (calls < 0) fail("Cannot intercept syncs, which needs seccomp and Linux 5.5");
  return calls;
}

// Other writes end in the page cache.
static int waits_for_disk(const struct seccomp_notif *call) {
  if (call->data.nr == SYS_fsync || call->data.nr == SYS_fdatasync) return 1;
  char path[64];
  snprintf(path, sizeof path, "/proc/%u/fdinfo/%d", call->pid, (int)call->data.args[0]);
  FILE *info = fopen(path, "r");
  if (info == NULL) return 0;
  unsigned flags = 0;
  int found = fscanf(info, "pos: %*d flags: %o", &flags);
  fclose(info);
  return found == 1 && (flags & O_DSYNC) != 0;
}

static int delay_in(const char *flag) {
  FILE *file = fopen(flag, "r");
  if (file == NULL) return 0;
  int ms;
  if (fscanf(file, "%d", &ms) != 1) ms = 0;
  fclose(file);
  return ms;
}

static void resume(int calls, __u64 id) {
  struct seccomp_notif_resp reply = {.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  ioctl(calls, SECCOMP_IOCTL_NOTIF_SEND, &reply);
}

struct held_call {
  int calls, ms;
  __u64 id;
};

// Runs in a thread of its own, so that other calls do not wait for this one.
static void *resume_later(void *argument) {
  struct held_call *held = argument;
  poll(NULL, 0, held->ms);
  resume(held->calls, held->id);
  free(held);
  return NULL;
}

static void supervise(int calls, const char *flag) {
  char hit[PATH_MAX];
  snprintf(hit, sizeof hit, "%s.hit", flag);
  for (;;) {
    struct seccomp_notif call = {0};
    // Fails if a signal has interrupted the call, which is then made again.
    if (ioctl(calls, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;
    int ms = delay_in(flag);
    if (ms == 0 || !waits_for_disk(&call)) {
      resume(calls, call.id);
      continue;
    }
    close(creat(hit, 0644));
    struct held_call *held = malloc(sizeof *held);
    if (held == NULL) fail("Cannot hold a sync");
    *held = (struct held_call){calls, ms, call.id};
    pthread_t thread;
    if (pthread_create(&thread, NULL, resume_later, held) != 0) fail("Cannot hold a sync");
    pthread_detach(thread);
  }
}

int main(int argc, char **argv) {
  if (argc < 3) {
    fputs("Usage: slow_disk <flag> <program> [argument...]\n", stderr);
    return 2;
  }
  int calls = intercept();
  // The program keeps this process id, so that signals reach it.
  pid_t program = getpid(), supervisor = fork();
  if (supervisor < 0) fail("Cannot start the supervisor");
  if (supervisor == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == program) supervise(calls, argv[1]);
    return 0;
  }
  close(calls);
  execvp(argv[2], argv + 2);
  fail(argv[2]);
}

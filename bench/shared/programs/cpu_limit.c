// Limits the processor time of a process as a quota of Linux's scheduler does, without a cgroup:
// when all its threads together have used their share of a period, they stop until the next one.
//
//   cpu_limit <process id> <cores>
//
// Ends, and lets the process run, when its standard input ends or it gets SIGINT or SIGTERM.
#define _GNU_SOURCE
#include <math.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static const double period_ms = 100, sleep_ms_min = 1;
static pid_t target;

static void end(int unused) {
  kill(target, SIGCONT);
  _exit(0);
}

static double read_ms(clockid_t clock) {
  struct timespec time;
  // The process has ended.
  if (clock_gettime(clock, &time) != 0) _exit(0);
  return time.tv_sec * 1e3 + time.tv_nsec / 1e6;
}

static void sleep_ms(double ms) {
  struct timespec time = {0, fmax(0, ms) * 1e6};
  if (ppoll(&(struct pollfd){STDIN_FILENO, POLLIN}, 1, &time, NULL) > 0) end(0);
}

int main(int argc, char **argv) {
  clockid_t used;
  if (argc != 3 || (target = atoi(argv[1])) <= 0 || clock_getcpuclockid(target, &used) != 0) {
    fputs("Usage: cpu_limit <id of a running process> <cores>\n", stderr);
    return 2;
  }
  signal(SIGINT, end);
  signal(SIGTERM, end);
  // Without this privilege, a busy machine can make the stops late, and the pauses longer.
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){1});
  double quota_ms = atof(argv[2]) * period_ms, cores = sysconf(_SC_NPROCESSORS_ONLN);
  double allowed_ms = read_ms(used);
  for (int is_stopped = 0;;) {
    double end_ms = read_ms(CLOCK_MONOTONIC) + period_ms;
    // Unused time lapses, and an excess is taken from the next period.
    allowed_ms = fmin(allowed_ms, read_ms(used)) + quota_ms;
    for (double rest_ms; (rest_ms = end_ms - read_ms(CLOCK_MONOTONIC)) > 0;) {
      double left_ms = allowed_ms - read_ms(used);
      if (is_stopped != (left_ms <= 0)) kill(target, (is_stopped ^= 1) ? SIGSTOP : SIGCONT);
      sleep_ms(is_stopped ? rest_ms : fmin(rest_ms, fmax(sleep_ms_min, left_ms / cores)));
    }
  }
}

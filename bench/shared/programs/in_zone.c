/*
 * A library for LD_PRELOAD that gives a member the disk and the network of a zone in a cloud.
 *
 * Each sync and each synchronous write takes $SYNC_US longer. Each connection to 127.0.0.1 goes
 * through relay.c on $RELAY_PORT. Keep the member's data in memory, so that only this delay counts.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

static int sync_us, relay_port;
static int (*next_fsync)(int), (*next_fdatasync)(int);
static ssize_t (*next_pwrite)(int, const void *, size_t, off64_t);
static int (*next_connect)(int, const struct sockaddr *, socklen_t);

__attribute__((constructor)) static void set_up(void) {
  sync_us = atoi(getenv("SYNC_US"));
  relay_port = atoi(getenv("RELAY_PORT"));
  next_fsync = dlsym(RTLD_NEXT, "fsync");
  next_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  next_pwrite = dlsym(RTLD_NEXT, "pwrite64");
  next_connect = dlsym(RTLD_NEXT, "connect");
  /* All threads inherit this. A sleep would otherwise end up to 50 µs late. */
  prctl(PR_SET_TIMERSLACK, 1);
}

int fsync(int file) {
  usleep(sync_us);
  return next_fsync(file);
}

int fdatasync(int file) {
  usleep(sync_us);
  return next_fdatasync(file);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t position) {
  if (fcntl(file, F_GETFL) & O_DSYNC) usleep(sync_us);
  return next_pwrite(file, bytes, count, position);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t position) {
  return pwrite64(file, bytes, count, position);
}

int connect(int socket, const struct sockaddr *target, socklen_t length) {
  union {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  } copy;
  if (length > sizeof copy) return next_connect(socket, target, length);
  memcpy(&copy, target, length);
  /* Java uses IPv6 sockets for IPv4 addresses. Both kinds have the port in the same place. */
  int is_mapped = copy.any.sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&copy.v6.sin6_addr);
  uint32_t *host = is_mapped ? &copy.v6.sin6_addr.s6_addr32[3] : &copy.v4.sin_addr.s_addr;
  if ((is_mapped || copy.any.sa_family == AF_INET) && *host == htonl(INADDR_LOOPBACK)) {
    *host = htonl(127 << 24 | 1 << 16 | ntohs(copy.v4.sin_port));
    copy.v4.sin_port = htons(relay_port);
  }
  return next_connect(socket, &copy.any, length);
}

/*
 * Delays TCP connections on loopback by half a round trip in each direction. Written in C because
 * the timers of Node count whole milliseconds.
 *
 * Prints its port. A connection to 127.1.a.b on that port is passed on to port 256 * a + b of
 * 127.0.0.1. Each line of the input sets the round trip in µs, and its end stops the relay.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

enum { sockets_max = 1024, events_max = 64, read_bytes = 1 << 16 };

/* Bytes on their way to a socket. None are the end of the stream. */
struct packet {
  struct packet *next;
  long due_ns;
  int to, length;
  char bytes[];
};

static struct packet *oldest, *newest;
static int poller, peer_of[sockets_max];
/* Whether the end of the stream has been passed on to a socket. */
static char has_ended[sockets_max];
static long one_way_ns;

static void fail(const char *reason) {
  perror(reason);
  exit(1);
}

static long now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000 + now.tv_nsec;
}

static void watch(int file) {
  struct epoll_event event = {EPOLLIN, {.fd = file}};
  if (file >= sockets_max || epoll_ctl(poller, EPOLL_CTL_ADD, file, &event) < 0)
    fail("Cannot relay a further connection");
}

/* Returns a socket for all addresses of loopback, and prints its port. */
static int listen_on_loopback(void) {
  struct sockaddr_in address = {AF_INET};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (setsockopt(listener, SOL_SOCKET, SO_BINDTODEVICE, "lo", 2) < 0 ||
      bind(listener, (void *)&address, sizeof address) < 0 || listen(listener, 64) < 0)
    fail("Cannot listen on loopback");
  getsockname(listener, (void *)&address, &(socklen_t){sizeof address});
  printf("%d\n", ntohs(address.sin_port));
  fflush(stdout);
  return listener;
}

static void accept_pair(int listener) {
  struct sockaddr_in target;
  int near = accept(listener, NULL, NULL), far = socket(AF_INET, SOCK_STREAM, 0);
  getsockname(near, (void *)&target, &(socklen_t){sizeof target});
  target.sin_port = htons(ntohl(target.sin_addr.s_addr) & 0xffff);
  target.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (connect(far, (void *)&target, sizeof target) < 0) {
    close(near);
    close(far);
    return;
  }
  for (int i = 0, pair[] = {near, far}; i < 2; i++) {
    setsockopt(pair[i], IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    watch(pair[i]);
    peer_of[pair[i]] = pair[1 - i];
    has_ended[pair[i]] = 0;
  }
}

static void receive(int from) {
  static char buffer[read_bytes];
  int length = read(from, buffer, sizeof buffer);
  if (length <= 0) {
    length = 0;
    epoll_ctl(poller, EPOLL_CTL_DEL, from, NULL);
  }
  struct packet *packet = malloc(sizeof *packet + length);
  *packet = (struct packet){NULL, now_ns() + one_way_ns, peer_of[from], length};
  memcpy(packet->bytes, buffer, length);
  if (oldest == NULL) oldest = packet;
  else newest->next = packet;
  newest = packet;
}

static void deliver(const struct packet *packet) {
  int to = packet->to;
  if (packet->length > 0) {
    send(to, packet->bytes, packet->length, MSG_NOSIGNAL);
    return;
  }
  shutdown(to, SHUT_WR);
  has_ended[to] = 1;
  if (!has_ended[peer_of[to]]) return;
  close(peer_of[to]);
  close(to);
}

/* Delivers the packets that are due, and sets the timer for the next one. */
static void deliver_due(int timer) {
  static long armed_ns;
  while (oldest != NULL && oldest->due_ns <= now_ns()) {
    struct packet *packet = oldest;
    oldest = packet->next;
    deliver(packet);
    free(packet);
  }
  long due_ns = oldest == NULL ? 0 : oldest->due_ns;
  if (due_ns == armed_ns) return;
  armed_ns = due_ns;
  struct itimerspec when = {.it_value = {due_ns / 1000000000, due_ns % 1000000000}};
  timerfd_settime(timer, TFD_TIMER_ABSTIME, &when, NULL);
}

static void read_round_trip(void) {
  char line[32] = {0};
  if (read(STDIN_FILENO, line, sizeof line - 1) <= 0) exit(0);
  one_way_ns = atol(line) * 1000 / 2;
}

int main(void) {
  prctl(PR_SET_TIMERSLACK, 1);
  poller = epoll_create1(0);
  int listener = listen_on_loopback(), timer = timerfd_create(CLOCK_MONOTONIC, 0);
  watch(STDIN_FILENO);
  watch(listener);
  watch(timer);
  for (struct epoll_event events[events_max];; deliver_due(timer)) {
    int count = epoll_wait(poller, events, events_max, -1);
    for (int i = 0; i < count; i++) {
      int file = events[i].data.fd;
      if (file == STDIN_FILENO) read_round_trip();
      else if (file == listener) accept_pair(listener);
      else if (file != timer) receive(file);
    }
  }
}

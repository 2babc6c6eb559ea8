/*
 * Sends getData or setData with one request in flight on each connection. Written in C because a
 * client in Node takes much of a small machine, and hides the differences between servers.
 *
 *   load <PEM file with key and certificate, or -> <get|set> <connections> <warm-up ms> <ms> <port>...
 *
 * The znodes are those of `meerkat bench --root /bench --keys 1000`. Prints an empty line at the
 * start of the measurement, and at its end the requests per second, and the median and the 99th
 * percentile of their times in ms.
 */
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>

#include "transport.h"

enum { keys = 1000, value_bytes = 100, buffer_bytes = 4096, events_max = 256, times_max = 1 << 20 };
enum { get_data = 4, set_data = 5, close_session = -11, error_at = 16 };

struct session {
  struct transport transport;
  int xid;
  double sent_ms;
  size_t length;
  unsigned char input[buffer_bytes];
};

static int operation;
/* The times of the newest replies, ms. */
static float times[times_max];

static void fail(const char *reason) {
  fprintf(stderr, "Cannot measure: %s\n", reason);
  exit(1);
}

static double now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

static unsigned char *put_int(unsigned char *at, uint32_t value) {
  value = htonl(value);
  return (unsigned char *)memcpy(at, &value, 4) + 4;
}

static uint32_t int_at(const unsigned char *at) {
  uint32_t value;
  memcpy(&value, at, 4);
  return ntohl(value);
}

static void send_frame(struct session *session, unsigned char *frame, unsigned char *end) {
  put_int(frame, end - frame - 4);
  if (!transport_write(&session->transport, frame, end - frame)) fail("a connection has ended");
}

static void send_request(struct session *session, int type) {
  unsigned char frame[256] = {0}, *at = put_int(put_int(frame + 4, ++session->xid), type);
  if (type != close_session) {
    int length = sprintf((char *)at + 4, "/bench/k%010ld", random() % keys);
    at = put_int(at, length) + length;
    /* No watch, or a value of zeros for any version. */
    at = type == get_data ? at + 1 : put_int(put_int(at, value_bytes) + value_bytes, -1);
  }
  session->sent_ms = now_ms();
  send_frame(session, frame, at);
}

/* Returns whether the reply is complete. It stays in `input`. */
static int receive(struct session *session) {
  size_t room = buffer_bytes - session->length;
  long count = transport_read(&session->transport, session->input + session->length, room);
  if (count < 0) fail("a connection has ended");
  session->length += count;
  if (session->length < 4 || session->length < 4 + int_at(session->input)) return 0;
  session->length = 0;
  return 1;
}

static void open_session(struct session *session, SSL_CTX *identity, int port) {
  struct sockaddr_in server = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
  int descriptor = session->transport.socket = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  if (connect(descriptor, (void *)&server, sizeof server) < 0) fail("a port is closed");
  if (!transport_start(&session->transport, identity, SSL_connect)) fail("a handshake has failed");
  unsigned char request[49] = {0};
  put_int(request + 16, 30000); /* timeout */
  put_int(request + 28, 16);    /* length of the password */
  send_frame(session, request, request + sizeof request);
  while (!receive(session)) continue;
}

/* Returns the number of replies. */
static long run_until(int poller, double end_ms) {
  long replies = 0;
  for (struct epoll_event events[events_max]; now_ms() < end_ms;) {
    int count = epoll_wait(poller, events, events_max, 10);
    for (int i = 0; i < count; i++) {
      struct session *session = events[i].data.ptr;
      if (!receive(session)) continue;
      if (int_at(session->input + error_at) != 0) fail("a request has failed");
      times[replies++ % times_max] = now_ms() - session->sent_ms;
      send_request(session, operation);
    }
  }
  return replies;
}

static int compare_times(const void *one, const void *other) {
  float difference = *(const float *)one - *(const float *)other;
  return (difference > 0) - (difference < 0);
}

int main(int argc, char **argv) {
  if (argc < 7) fail("an argument is missing. See the head of load.c");
  signal(SIGPIPE, SIG_IGN);
  setlinebuf(stdout);
  SSL_CTX *identity = transport_identity(argv[1]);
  operation = strcmp(argv[2], "set") == 0 ? set_data : get_data;
  int count = atoi(argv[3]), poller = epoll_create1(0);
  struct session *sessions = calloc(count, sizeof *sessions);
  for (int i = 0; i < count; i++) {
    open_session(&sessions[i], identity, atoi(argv[6 + i % (argc - 6)]));
    struct epoll_event event = {EPOLLIN, {.ptr = &sessions[i]}};
    epoll_ctl(poller, EPOLL_CTL_ADD, sessions[i].transport.socket, &event);
  }
  for (int i = 0; i < count; i++) send_request(&sessions[i], operation);
  run_until(poller, now_ms() + atoi(argv[4]));
  puts("");
  double start_ms = now_ms();
  long replies = run_until(poller, start_ms + atoi(argv[5]));
  double per_second = replies * 1e3 / (now_ms() - start_ms);
  long kept = replies < times_max ? replies : times_max;
  qsort(times, kept, sizeof *times, compare_times);
  printf("%.0f %.3f %.3f\n", per_second, times[kept / 2], times[kept * 99 / 100]);
  /* Otherwise the sessions would expire in the round of another system. */
  for (int i = 0; i < count; i++) {
    while (!receive(&sessions[i])) continue;
    send_request(&sessions[i], close_session);
    while (!receive(&sessions[i])) continue;
  }
}

// Holds many ZooKeeper sessions over TLS 1.2, for tls-storm.mjs. Written in C because it shares the
// machine with the servers, and a client in Node needs more time for a handshake than they do.
//
//   tls_herd <PEM file with key and certificate> <sessions> <port of 127.0.0.1>...
//
// Prints "open" when all sessions exist. When each has lost its connection and has an answer on a
// new one, prints the number of expired sessions and the processor time since "open" as JSON.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#include "bare_tls.h"

enum { SESSION_TIMEOUT_MS = 6000, RETRY_MS_MAX = 1000, OPENED_AT_ONCE = 50, EVENTS_MAX = 64 };
// Session id, length of the password, password; and their offsets in request and response.
enum { IDENTITY_BYTES = 28, IDENTITY_IN_REQUEST = 20, IDENTITY_IN_RESPONSE = 12 };

struct session {
  enum { DISCONNECTED, DIALLING, HANDSHAKING, CONNECTING, CONNECTED, EXPIRED } state;
  struct tls *tls;
  int port;
  int responses;
  // Time of the next connection attempt or ping.
  long due_ms;
  unsigned char identity[IDENTITY_BYTES];
};

static int poller, opened, returned, expired;

static long now_ms(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void dial(struct session *session) {
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (fd < 0) {
    perror("Cannot open a socket");
    exit(1);
  }
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  struct sockaddr_in server = {AF_INET, htons(session->port), {htonl(INADDR_LOOPBACK)}};
  connect(fd, (struct sockaddr *)&server, sizeof server);
  session->tls = malloc(sizeof *session->tls);
  session->tls->fd = fd;
  session->state = DIALLING;
  struct epoll_event event = {EPOLLIN | EPOLLOUT | EPOLLET, {session}};
  epoll_ctl(poller, EPOLL_CTL_ADD, fd, &event);
}

static void disconnect(struct session *session) {
  close(session->tls->fd);
  free(session->tls);
  if (session->state != EXPIRED) session->state = DISCONNECTED;
  // The Java client waits for a random time of this length too.
  session->due_ms = now_ms(CLOCK_MONOTONIC) + random() % RETRY_MS_MAX;
}

static void send_connect_request(struct session *session) {
  unsigned char request[49] = {[3] = 45, [18] = SESSION_TIMEOUT_MS / 256, SESSION_TIMEOUT_MS % 256};
  memcpy(request + IDENTITY_IN_REQUEST, session->identity, IDENTITY_BYTES);
  tls_write(session->tls, request, sizeof request);
  session->state = CONNECTING;
}

static void on_connect_response(struct session *session, const unsigned char *response) {
  int has_timeout = response[10] != 0 || response[11] != 0;
  session->state = has_timeout ? CONNECTED : EXPIRED;
  session->due_ms = now_ms(CLOCK_MONOTONIC) + SESSION_TIMEOUT_MS / 3;
  memcpy(session->identity, response + IDENTITY_IN_RESPONSE, IDENTITY_BYTES);
  session->responses++;
  opened += session->responses == 1;
  returned += session->responses == 2;
  expired += !has_timeout;
}

static void on_ready(struct session *session) {
  if (session->state == DIALLING) {
    tls_start(session->tls);
    session->state = HANDSHAKING;
  }
  unsigned char record[BUFFER];
  for (enum tls_event event; (event = tls_read(session->tls, record)) != TLS_WAITING;) {
    if (event == TLS_CLOSED) return disconnect(session);
    if (event == TLS_ESTABLISHED) send_connect_request(session);
    else if (session->state == CONNECTING) on_connect_response(session, record);
  }
}

static void on_due(struct session *session, long time_ms) {
  static const unsigned char ping[] = {0, 0, 0, 8, 255, 255, 255, 254, 0, 0, 0, 11};
  if (session->state == DISCONNECTED) dial(session);
  else if (session->state == CONNECTED) tls_write(session->tls, ping, sizeof ping);
  session->due_ms = time_ms + SESSION_TIMEOUT_MS / 3;
}

static void run_until_all(const int *done, struct session *sessions, int count) {
  while (*done < count) {
    long time_ms = now_ms(CLOCK_MONOTONIC);
    for (int i = 0; i < count && i < opened + OPENED_AT_ONCE; i++)
      if (sessions[i].due_ms <= time_ms) on_due(&sessions[i], time_ms);
    struct epoll_event events[EVENTS_MAX];
    int ready = epoll_wait(poller, events, EVENTS_MAX, 10);
    for (int i = 0; i < ready; i++) on_ready(events[i].data.ptr);
  }
}

int main(int argc, char **argv) {
  if (argc < 4 || !tls_load(argv[1])) {
    fputs("Usage: tls_herd <PEM file with key and certificate> <sessions> <port>...\n", stderr);
    return 2;
  }
  signal(SIGPIPE, SIG_IGN);
  setlinebuf(stdout);
  poller = epoll_create1(0);
  int count = atoi(argv[2]);
  struct session *sessions = calloc(count, sizeof *sessions);
  for (int i = 0; i < count; i++)
    sessions[i] = (struct session){.port = atoi(argv[3 + i % (argc - 3)]), .identity = {[11] = 16}};
  run_until_all(&opened, sessions, count);
  puts("open");
  long before_ms = now_ms(CLOCK_PROCESS_CPUTIME_ID);
  run_until_all(&returned, sessions, count);
  long used_ms = now_ms(CLOCK_PROCESS_CPUTIME_ID) - before_ms;
  printf("{\"expired\": %d, \"herdCpuMs\": %ld}\n", expired, used_ms);
  // Closing the connections now would disturb the last reads that are measured.
  getchar();
}

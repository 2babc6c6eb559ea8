// Holds thousands of sessions for bench/crowd, a third each with the timing of ZooKeeper's Java
// client, of kazoo and of Curator. Written in C because it shares the machine with the members.
//
//   crowd <PEM file with key and certificate, or -> <sessions> <timeout ms> <other timeout ms>
//         <port of 127.0.0.1>...
//
// The number of ports is a prime. Members count from 0. The program reads these lines, prints its
// figures as JSON after each, and ends with its input:
//
//   gather                 replaces lost sessions, and spreads all evenly over the members
//   rotate                 the sessions move to the next member, a few at a time, until `rest`
//   begin                  ends that, and resets the figures
//   read                   each session reads /crowd/small in a loop
//   list <member> <count>  so many sessions of the other members list /crowd/parent in a loop
//   rest                   ends the loops, and the reads that wait for a connection
//   wake <large|list>      each session owes that read when its watch of /crowd fires
//   move <member|-1>       each session of this member, or of all, owes a sync on a new connection
//   sync                   each session owes a sync
//   show                   nothing else
#include <arpa/inet.h>
#include <math.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <sys/epoll.h>
#include <time.h>

#include "bare_tls.h"

enum { PAUSE_MS = 1000, PING_MS_MAX = 10000, SCAN_MS = 20, GATHERED_AT_ONCE = 100 };
enum { BACKOFF_MS_MIN = 100, BACKOFF_MS_MAX = 3600000 };
enum { EVENTS_MAX = 128, MEMBERS_MAX = 7, ADDRESSES = 250, BUCKETS = 2000 };
enum { EXISTS = 3, GET_DATA = 4, GET_CHILDREN = 8, SYNC = 9, PING = 11, SET_WATCHES = 101 };
enum { EVENT_XID = -1, PING_XID = -2, SET_WATCHES_XID = -8 };
// Session id, length of the password, password; and the beginning of a frame that is looked at.
enum { IDENTITY_BYTES = 28, HEAD_BYTES = 40 };
// The ratio of two neighbouring buckets of the latencies.
static const double bucket_ratio = 1.01;

enum request { NONE, WATCH, READ_SMALL, READ_LARGE, LIST, REACH_LEADER };
static const struct { int type; const char *path; } requests[] = {
    [WATCH] = {EXISTS, "/crowd"},
    [READ_SMALL] = {GET_DATA, "/crowd/small"},
    [READ_LARGE] = {GET_DATA, "/crowd/large"},
    [LIST] = {GET_CHILDREN, "/crowd/parent"},
    [REACH_LEADER] = {SYNC, "/crowd"}};

struct session {
  enum { LOST, PAUSING, DIALLING, HANDSHAKING, CONNECTING, CONNECTED } state;
  enum { JAVA, KAZOO, CURATOR, LIBRARIES } library;
  int fd, timeout_ms, xid;
  // The member that it tries, the last one that has answered, and the step to the next one.
  int member, last_member, step;
  // `due_ms` is the end of the pause or of the attempt to connect.
  double due_ms, heard_ms, sent_ms, asked_ms;
  // When a member has last accepted its TCP connection, and when it has lost its last connection.
  double accepted_ms, left_ms;
  // Of kazoo: the members that are left in its round, and the pause after that round.
  int untried;
  double backoff_ms;
  // The request that it repeats, the one that it has to get answered, and the one in flight.
  enum request loop, owed, sent;
  enum { NOTHING, EVENT, CONNECTION } owed_after;
  char is_watching, is_victim, is_sent_owed;
  unsigned long zxid;
  // Of the frame that is arriving.
  long received;
  byte head[HEAD_BYTES], identity[IDENTITY_BYTES];
  struct tls *tls;
};

static struct session *sessions;
static int session_count, member_count, ports[MEMBERS_MAX], poller, is_gathering, is_rotating, rotations;
static double now_ms;
static struct {
  double last_paid_ms;
  long replies, disconnects, latencies[BUCKETS];
} figures;

static void fail(const char *reason) {
  fprintf(stderr, "Cannot measure: %s\n", reason);
  exit(1);
}

static double read_ms(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1e3 + time.tv_nsec / 1e6;
}

static unsigned long number_at(const byte *from, int length) {
  unsigned long value = 0;
  while (length-- > 0) value = value << 8 | *from++;
  return value;
}

static byte *put(byte *to, int length, unsigned long value) {
  put_number(to, length, value);
  return to + length;
}

static byte *put_text(byte *to, const char *text) {
  return (byte *)stpcpy((char *)put(to, 4, strlen(text)), text);
}

static int home_of(const struct session *session) { return (session - sessions + rotations) % member_count; }

static void count_latency(const struct session *session) {
  double bucket = log(1 + 1e3 * (now_ms - session->asked_ms)) / log(bucket_ratio);
  figures.latencies[(int)fmin(bucket, BUCKETS - 1)]++;
}

// A failed write shows as a closed connection at the next read.
static void send_frame(struct session *session, byte *frame, byte *end) {
  put(frame, 4, end - frame - 4);
  if (session->tls) tls_write(session->tls, frame, end - frame);
  else (void)!write(session->fd, frame, end - frame);
  session->sent_ms = now_ms;
}

static void send_next(struct session *session) {
  if (session->state != CONNECTED || session->sent != NONE) return;
  session->is_sent_owed = session->owed != NONE && session->owed_after == NOTHING;
  if (session->is_sent_owed) session->sent = session->owed;
  else session->sent = is_gathering && !session->is_watching ? WATCH : session->loop;
  if (session->sent == NONE) return;
  byte frame[64], *at = put(put(frame + 4, 4, ++session->xid), 4, requests[session->sent].type);
  at = put_text(at, requests[session->sent].path);
  if (session->sent != REACH_LEADER) at = put(at, 1, session->sent == WATCH);
  send_frame(session, frame, at);
}

static void send_connect_request(struct session *session) {
  byte frame[49] = {0};
  put(put(frame + 8, 8, session->zxid), 4, session->timeout_ms);
  memcpy(frame + 20, session->identity, IDENTITY_BYTES);
  send_frame(session, frame, frame + sizeof frame);
  session->state = CONNECTING;
}

static void send_watches(struct session *session) {
  byte frame[64], *at = put(put(frame + 4, 4, SET_WATCHES_XID), 4, SET_WATCHES);
  at = put_text(put(put(at, 8, session->zxid), 4, 1), requests[WATCH].path);
  // The other two lists are empty.
  send_frame(session, frame, put(at, 8, 0));
}

static void dial(struct session *session) {
  int fd = session->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (fd < 0) fail("the load has no descriptor left. See ulimit -n");
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
  in_addr_t own = INADDR_LOOPBACK + (2 << 8) + (session - sessions) % ADDRESSES;
  struct sockaddr_in source = {AF_INET, 0, {htonl(own)}};
  struct sockaddr_in server = {AF_INET, htons(ports[session->member]), {htonl(INADDR_LOOPBACK)}};
  if (bind(fd, (void *)&source, sizeof source) < 0) fail("the load cannot use 127.0.2.0/24");
  connect(fd, (void *)&server, sizeof server);
  epoll_ctl(poller, EPOLL_CTL_ADD, fd, &(struct epoll_event){EPOLLOUT, {session}});
  session->state = DIALLING;
  session->received = 0;
  // Nothing is measured while gathering, and a slow member would only get abandoned handshakes.
  session->due_ms = now_ms + session->timeout_ms / (is_gathering ? 1 : member_count);
}

static void hang_up(struct session *session) {
  if (session->state >= DIALLING) close(session->fd);
  if (session->state == CONNECTED) session->left_ms = now_ms;
  if (session->state == CONNECTED && !session->is_victim) figures.disconnects++;
  if (session->owed_after == CONNECTION) session->owed_after = NOTHING;
  session->sent = NONE;
  session->state = PAUSING;
}

static void lose(struct session *session) {
  hang_up(session);
  if (session->loop != NONE) count_latency(session);
  session->state = LOST;
  session->loop = session->owed = NONE;
}

// As in kazoo's ConnectionHandler and KazooRetry: each round has a new order, and no pause within
// it. The pause between two rounds doubles, and varies by 40 %.
static void try_next_as_kazoo(struct session *session) {
  session->member = (session->member + session->step) % member_count;
  session->due_ms = now_ms;
  if (session->untried-- > 0) return;
  double pause_ms = session->backoff_ms * (60 + random() % 81) / 100;
  session->due_ms += pause_ms;
  session->backoff_ms = fmin(2 * pause_ms, BACKOFF_MS_MAX);
  session->member = random() % member_count;
  session->step = 1 + random() % (member_count - 1);
  session->untried = member_count - 1;
}

// As in ClientCnxn and StaticHostProvider: a random pause, and a second more after each round.
static void try_next_member(struct session *session) {
  hang_up(session);
  if (session->library == KAZOO) return try_next_as_kazoo(session);
  session->member = (session->member + session->step) % member_count;
  session->due_ms = now_ms + random() % PAUSE_MS;
  if (session->member == session->last_member) session->due_ms += PAUSE_MS;
}

static void on_connect_response(struct session *session) {
  int timeout_ms = number_at(session->head + 8, 4);
  if (timeout_ms <= 0) return lose(session);
  if (timeout_ms != session->timeout_ms) fail("a member has changed the timeout of a session");
  memcpy(session->identity, session->head + 12, IDENTITY_BYTES);
  session->state = CONNECTED;
  session->last_member = session->member;
  session->backoff_ms = BACKOFF_MS_MIN;
  if (session->is_watching) send_watches(session);
}

static void on_reply(struct session *session) {
  int xid = number_at(session->head + 4, 4);
  if (xid == PING_XID) return;
  if (xid == EVENT_XID) {
    session->is_watching = 0;
    if (session->owed_after == EVENT) session->owed_after = NOTHING;
    return;
  }
  // The session has expired or moved. The next member tells which.
  if (number_at(session->head + 16, 4) != 0) return try_next_member(session);
  if (xid == SET_WATCHES_XID) return;
  if (xid != session->xid) fail("a member has answered out of order");
  session->zxid = number_at(session->head + 8, 8);
  if (session->is_sent_owed) {
    session->owed = NONE;
    figures.last_paid_ms = now_ms;
  } else if (session->sent == WATCH) {
    session->is_watching = 1;
  } else if (session->loop != NONE) {
    figures.replies++;
    count_latency(session);
    session->asked_ms = now_ms;
  }
  session->sent = NONE;
}

static long frame_bytes(const struct session *session) { return 4 + number_at(session->head, 4); }

// Keeps only the head of each frame, and does not look at the bytes behind it.
static void on_bytes(struct session *session, const byte *bytes, long length) {
  while (length > 0 && session->state >= CONNECTING) {
    long count = fmin(length, (session->received < 4 ? 4 : frame_bytes(session)) - session->received);
    long room = HEAD_BYTES - session->received;
    if (room > 0) memcpy(session->head + session->received, bytes, fmin(count, room));
    session->received += count, bytes += count, length -= count;
    if (session->received < 4 || session->received < frame_bytes(session)) continue;
    session->received = 0;
    session->heard_ms = now_ms;
    if (session->state == CONNECTING) on_connect_response(session);
    else on_reply(session);
    send_next(session);
  }
}

static void read_plain(struct session *session) {
  static byte bytes[1 << 20];
  // The kernel drops the rest of a long frame without a copy.
  int skips = session->received >= HEAD_BYTES;
  long room = skips ? fmin(sizeof bytes, frame_bytes(session) - session->received) : BUFFER;
  long count = recv(session->fd, bytes, room, skips ? MSG_TRUNC : 0);
  if (count > 0) on_bytes(session, bytes, count);
  else if (count == 0 || errno != EAGAIN) try_next_member(session);
}

static void read_tls(struct session *session) {
  static byte bytes[BUFFER];
  do {
    enum tls_event event = tls_read(session->tls, bytes);
    if (event == TLS_WAITING) return;
    if (event == TLS_CLOSED) try_next_member(session);
    else if (event == TLS_ESTABLISHED) send_connect_request(session);
    else on_bytes(session, bytes, session->tls->data_length);
  } while (session->state >= HANDSHAKING && (session->received > 0 || tls_has_record(session->tls)));
}

static void on_ready(struct session *session) {
  if (session->state > DIALLING) return session->tls ? read_tls(session) : read_plain(session);
  int error = 0;
  getsockopt(session->fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
  if (error != 0) return try_next_member(session);
  session->accepted_ms = now_ms;
  epoll_ctl(poller, EPOLL_CTL_MOD, session->fd, &(struct epoll_event){EPOLLIN, {session}});
  if (!session->tls) return send_connect_request(session);
  session->tls->fd = session->fd;
  tls_start(session->tls);
  session->state = HANDSHAKING;
}

static int is_overdue(const struct session *session) {
  if (session->state == CONNECTED) return now_ms > session->heard_ms + session->timeout_ms * 2 / 3;
  return session->state >= DIALLING && now_ms > session->due_ms;
}

// Java counts from the last message or TCP connection (ClientCnxn). Curator also counts from the
// disconnect (ConnectionStateManager). kazoo never gives up.
static int gives_up(const struct session *session) {
  if (session->library == KAZOO) return 0;
  if (session->library == CURATOR && now_ms > session->left_ms + session->timeout_ms) return 1;
  return now_ms > fmax(session->heard_ms, session->accepted_ms) + session->timeout_ms * 4 / 3;
}

static void check_times(struct session *session) {
  // An answer that waits in the socket is a delay of this program, not of the member.
  if (session->state > DIALLING && is_overdue(session)) on_ready(session);
  if (is_overdue(session)) try_next_member(session);
  if (session->state == CONNECTED) {
    if (now_ms < session->sent_ms + fmin(session->timeout_ms / 3, PING_MS_MAX)) return;
    byte frame[12];
    send_frame(session, frame, put(put(frame + 4, 4, PING_XID), 4, PING));
  } else if (session->state != LOST) {
    if (gives_up(session)) lose(session);
    else if (session->state == PAUSING && now_ms >= session->due_ms) dial(session);
  }
}

static int is_astray(const struct session *session) {
  return session->state == LOST || (session->state == CONNECTED && session->member != home_of(session));
}

static void send_home(struct session *session) {
  if (session->state == LOST) {
    memset(session->identity, 0, IDENTITY_BYTES);
    put(session->identity + 8, 4, 16);
    session->zxid = session->is_watching = 0;
    session->heard_ms = session->left_ms = now_ms;
  }
  hang_up(session);
  session->backoff_ms = BACKOFF_MS_MIN;
  session->untried = member_count - 1;
  session->member = session->last_member = home_of(session);
  dial(session);
}

static void scan(void) {
  int under_way = 0;
  for (struct session *session = sessions; session < sessions + session_count; session++) {
    check_times(session);
    under_way += session->state != LOST && session->state != CONNECTED;
  }
  for (int i = 0; (is_gathering || is_rotating) && i < session_count && under_way < GATHERED_AT_ONCE; i++)
    if (is_astray(&sessions[i]) && (is_gathering || sessions[i].state != LOST))
      send_home(&sessions[i]), under_way++;
}

static double percentile_ms(double share) {
  long all = 0, seen = 0;
  for (int i = 0; i < BUCKETS; i++) all += figures.latencies[i];
  int bucket = 0;
  while ((seen += figures.latencies[bucket]) < share * all) bucket++;
  return (pow(bucket_ratio, bucket) - 1) / 1e3;
}

static void print_figures(void) {
  int lost = 0, lost_curator = 0, lost_kazoo = 0, away = 0, waiting = 0, owing = 0, astray = 0;
  for (struct session *session = sessions; session < sessions + session_count; session++) {
    lost += session->state == LOST;
    lost_curator += session->state == LOST && session->library == CURATOR;
    lost_kazoo += session->state == LOST && session->library == KAZOO;
    away += session->state != LOST && session->state != CONNECTED;
    waiting += session->sent != NONE;
    owing += session->owed != NONE;
    astray += is_astray(session);
  }
  printf("{\"lost\":%d,\"lostCurator\":%d,\"lostKazoo\":%d,", lost, lost_curator, lost_kazoo);
  printf("\"away\":%d,\"waiting\":%d,\"owing\":%d,\"astray\":%d,\"disconnects\":%ld,"
         "\"replies\":%ld,\"p99Ms\":%.2f,\"slowestMs\":%.2f,\"paidAgoMs\":%.0f,\"cpuMs\":%.0f}\n",
         away, waiting, owing, astray, figures.disconnects, figures.replies,
         percentile_ms(0.99), percentile_ms(1), now_ms - figures.last_paid_ms,
         read_ms(CLOCK_PROCESS_CPUTIME_ID));
}

static void owe(struct session *session, enum request request, int after) {
  session->owed = request;
  session->owed_after = after;
  session->is_sent_owed = 0;
}

static void obey(const char *line) {
  char word[16] = "", first[16] = "";
  int count = 0;
  sscanf(line, "%15s %15s %d", word, first, &count);
#define IS(name) (strcmp(word, name) == 0)
  int member = atoi(first);
  if (IS("rotate") || IS("rest")) rotations += is_rotating = IS("rotate");
  if (IS("gather") || IS("begin")) is_gathering = IS("gather");
  if (IS("begin")) memset(&figures, 0, sizeof figures), figures.last_paid_ms = now_ms;
  for (int i = 0; i < session_count && !IS("show"); i++) {
    struct session *session = &sessions[i];
    if (IS("begin")) session->is_victim = 0;
    if (session->state == LOST) continue;
    if (IS("read") || (IS("list") && session->member != member && count-- > 0)) {
      session->loop = IS("read") ? READ_SMALL : LIST;
      session->asked_ms = now_ms;
    } else if (IS("rest")) {
      // A request without an answer has taken at least this long.
      if (session->loop != NONE) count_latency(session);
      session->loop = NONE;
      owe(session, NONE, NOTHING);
    } else if (IS("wake")) {
      owe(session, strcmp(first, "large") == 0 ? READ_LARGE : LIST, EVENT);
    } else if (IS("move") && (member < 0 || session->member == member)) {
      session->is_victim = 1;
      owe(session, REACH_LEADER, session->state == CONNECTED ? CONNECTION : NOTHING);
    } else if (IS("sync") && session->owed == NONE) {
      owe(session, REACH_LEADER, NOTHING);
    }
    send_next(session);
  }
  print_figures();
}

int main(int argc, char **argv) {
  member_count = argc - 5;
  if (member_count < 2 || member_count > MEMBERS_MAX) fail("wrong arguments. See the head of crowd.c");
  int has_tls = strcmp(argv[1], "-") != 0;
  if (has_tls && !tls_load(argv[1])) fail("the PEM file lacks a P-256 key or its certificate");
  signal(SIGPIPE, SIG_IGN);
  setlinebuf(stdout);
  // A line in a buffer would be invisible to the poll.
  setbuf(stdin, NULL);
  srandom(getpid());
  for (int i = 0; i < member_count; i++) ports[i] = atoi(argv[5 + i]);
  sessions = calloc(session_count = atoi(argv[2]), sizeof *sessions);
  for (int i = 0; i < session_count; i++) {
    sessions[i].timeout_ms = atoi(argv[3 + i / member_count % 2]);
    sessions[i].library = i / member_count / 2 % LIBRARIES;
    sessions[i].step = 1 + random() % (member_count - 1);
    if (has_tls) sessions[i].tls = calloc(1, sizeof(struct tls));
  }
  poller = epoll_create1(0);
  // Commands have a poll of their own, so that they do not wait behind thousands of sockets.
  int commands = epoll_create1(0);
  epoll_ctl(commands, EPOLL_CTL_ADD, STDIN_FILENO, &(struct epoll_event){EPOLLIN});
  for (double scan_ms = 0;;) {
    struct epoll_event events[EVENTS_MAX];
    int count = epoll_wait(poller, events, EVENTS_MAX, SCAN_MS);
    for (int i = 0; i < count; i++) {
      now_ms = read_ms(CLOCK_MONOTONIC);
      on_ready(events[i].data.ptr);
    }
    if ((now_ms = read_ms(CLOCK_MONOTONIC)) < scan_ms) continue;
    scan_ms = now_ms + SCAN_MS;
    scan();
    char line[64];
    if (epoll_wait(commands, events, 1, 0) <= 0) continue;
    if (fgets(line, sizeof line, stdin) == NULL) return 0;
    obey(line);
  }
}

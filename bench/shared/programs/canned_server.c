/*
 * The floor of a machine: one thread that opens every session, and answers every request with
 * success and a body of zeros. It prints its port.
 *
 *   canned_server <bytes of a body> <PEM file with key and certificate, or - for no TLS>
 */
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>

#include "transport.h"

enum { input_bytes = 1 << 17, output_bytes = 1 << 16, reply_head_bytes = 20, events_max = 256 };

struct client {
  struct transport transport;
  int has_session;
  size_t length;
  unsigned char input[input_bytes];
};

static size_t body_bytes;
static SSL_CTX *identity;
static unsigned char output[output_bytes];

static void put_int(unsigned char *at, uint32_t value) {
  value = htonl(value);
  memcpy(at, &value, 4);
}

static size_t frame_bytes(const unsigned char *frame) {
  uint32_t length;
  memcpy(&length, frame, 4);
  return 4 + (size_t)ntohl(length);
}

/* Returns the length of the reply. */
static size_t put_reply(struct client *client, const unsigned char *request, unsigned char *reply) {
  size_t length = client->has_session ? reply_head_bytes + body_bytes : 41;
  memset(reply, 0, length);
  put_int(reply, length - 4);
  if (client->has_session) {
    memcpy(reply + 4, request + 4, 4); /* xid */
  } else {
    put_int(reply + 8, 30000);                     /* timeout */
    put_int(reply + 16, client->transport.socket); /* session id */
    put_int(reply + 20, 16);                       /* length of the password */
  }
  client->has_session = 1;
  return length;
}

/* Returns 0 when the connection has ended. */
static int serve(struct client *client) {
  struct transport *transport = &client->transport;
  long count = transport_read(transport, client->input + client->length, input_bytes - client->length);
  if (count < 0) return 0;
  client->length += count;
  size_t at = 0, unsent = 0;
  while (client->length - at >= 4 && client->length - at >= frame_bytes(client->input + at)) {
    unsent += put_reply(client, client->input + at, output + unsent);
    at += frame_bytes(client->input + at);
    if (unsent < output_bytes / 2) continue;
    if (!transport_write(transport, output, unsent)) return 0;
    unsent = 0;
  }
  client->length -= at;
  memmove(client->input, client->input + at, client->length);
  return unsent == 0 || transport_write(transport, output, unsent);
}

static void admit(int listener, int poller) {
  struct client *client = calloc(1, sizeof *client);
  int on = 1;
  int descriptor = client->transport.socket = accept(listener, NULL, NULL);
  setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  /* A failure shows at the first read. */
  transport_start(&client->transport, identity, SSL_accept);
  /* The first request may have come with the end of the handshake. */
  if (identity != NULL && SSL_has_pending(client->transport.tls)) serve(client);
  epoll_ctl(poller, EPOLL_CTL_ADD, descriptor, &(struct epoll_event){EPOLLIN, {.ptr = client}});
}

int main(int argc, char **argv) {
  body_bytes = argc == 3 ? strtoul(argv[1], NULL, 10) : output_bytes;
  if (body_bytes > output_bytes / 4) return fputs("Usage: canned_server <bytes> <PEM>\n", stderr), 2;
  identity = transport_identity(argv[2]);
  signal(SIGPIPE, SIG_IGN);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  int listener = socket(AF_INET, SOCK_STREAM, 0), poller = epoll_create1(0);
  if (bind(listener, (void *)&address, size) < 0 || listen(listener, 512) < 0) {
    return perror("Cannot listen"), 1;
  }
  getsockname(listener, (void *)&address, &size);
  printf("%d\n", ntohs(address.sin_port));
  fflush(stdout);
  epoll_ctl(poller, EPOLL_CTL_ADD, listener, &(struct epoll_event){EPOLLIN, {.ptr = NULL}});
  for (struct epoll_event events[events_max];;) {
    int count = epoll_wait(poller, events, events_max, -1);
    for (int i = 0; i < count; i++) {
      struct client *client = events[i].data.ptr;
      if (client == NULL) {
        admit(listener, poller);
      } else if (!serve(client)) {
        SSL_free(client->transport.tls);
        close(client->transport.socket);
        free(client);
      }
    }
  }
}

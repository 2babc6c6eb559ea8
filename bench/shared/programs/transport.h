/* A blocking connection with or without TLS, for the load and the floor. */
#include <openssl/ssl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

struct transport {
  int socket;
  SSL *tls;
};

/* Returns the settings for a PEM file with a key and its certificate; NULL for "-". */
static SSL_CTX *transport_identity(const char *path) {
  if (path[0] == '-' && path[1] == 0) return NULL;
  SSL_CTX *context = SSL_CTX_new(TLS_method());
  if (SSL_CTX_use_certificate_chain_file(context, path) != 1 ||
      SSL_CTX_use_PrivateKey_file(context, path, SSL_FILETYPE_PEM) != 1) {
    fprintf(stderr, "Cannot read the key and the certificate in %s\n", path);
    exit(2);
  }
  /* One system call for a record, and none that blocks after a record without data. */
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_clear_mode(context, SSL_MODE_AUTO_RETRY);
  return context;
}

/* Makes the handshake with SSL_connect or SSL_accept, and checks no peer. Returns 0 if it fails. */
static int transport_start(struct transport *transport, SSL_CTX *identity, int (*handshake)(SSL *)) {
  if (identity == NULL) return 1;
  transport->tls = SSL_new(identity);
  SSL_set_fd(transport->tls, transport->socket);
  return handshake(transport->tls) == 1;
}

/* Returns the number of bytes, which may be 0, or -1 when the connection has ended. */
static long transport_read(struct transport *transport, unsigned char *bytes, size_t room) {
  if (transport->tls == NULL) {
    long count = read(transport->socket, bytes, room);
    return count > 0 ? count : -1;
  }
  long length = 0;
  do {
    int count = SSL_read(transport->tls, bytes + length, room - length);
    if (count > 0) length += count;
    else if (SSL_get_error(transport->tls, count) != SSL_ERROR_WANT_READ) return length ? length : -1;
  } while (length < room && SSL_has_pending(transport->tls));
  return length;
}

/* Returns 0 when the connection has ended. */
static int transport_write(struct transport *transport, const unsigned char *bytes, size_t length) {
  if (transport->tls != NULL) return SSL_write(transport->tls, bytes, length) > 0;
  return send(transport->socket, bytes, length, 0) >= 0;
}

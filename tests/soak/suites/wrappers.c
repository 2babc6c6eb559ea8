/* Functions that the linker puts in front of the real ones in the C client's tests. */
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <zookeeper.h>

__typeof__(zookeeper_init) __real_zookeeper_init;
__typeof__(connect) __real_connect;
__typeof__(getpeername) __real_getpeername;

/* With OVER_TLS, an ordinary client uses TLS. */
zhandle_t *__wrap_zookeeper_init(const char *hosts, watcher_fn watcher, int timeout,
                                 const clientid_t *id, void *context, int flags) {
  const char *files = getenv("OVER_TLS") == NULL ? NULL : getenv("CERTIFICATES");
  if (files == NULL) return __real_zookeeper_init(hosts, watcher, timeout, id, context, flags);
  return zookeeper_init_ssl(hosts, files, watcher, timeout, id, context, flags);
}

/* The tests have fixed ports. A variable such as TO_22181 has the port to use instead. */
static void replace_port(const char *direction, struct sockaddr_in *address) {
  char name[16];
  snprintf(name, sizeof name, "%s_%d", direction, ntohs(address->sin_port));
  const char *port = getenv(name);
  if (port != NULL) address->sin_port = htons(atoi(port));
}

int __wrap_connect(int socket, const struct sockaddr_storage *address, socklen_t length) {
  struct sockaddr_storage copy = *address;
  replace_port("TO", (struct sockaddr_in *)&copy);
  return __real_connect(socket, (struct sockaddr *)&copy, length);
}

int __wrap_getpeername(int socket, struct sockaddr *address, socklen_t *length) {
  int result = __real_getpeername(socket, address, length);
  if (result == 0) replace_port("FROM", (struct sockaddr_in *)address);
  return result;
}

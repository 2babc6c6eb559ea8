/*
 * Prints what ZooKeeper's C client returns for two synchronous multis that are refused as a whole: one
 * with a path outside /own, and one whose ACLs make its transaction too long. Usage: c_refused host:port
 */
#include <stdio.h>
#include <string.h>
#include <zookeeper/zookeeper.h>

enum { COUNT = 20 };

static void try_creates(zhandle_t *zh, const char *last_parent, const struct ACL_vector *acl) {
  char paths[COUNT][32];
  zoo_op_t operations[COUNT];
  zoo_op_result_t results[COUNT];
  for (int i = 0; i < COUNT; i++) {
    snprintf(paths[i], sizeof paths[i], "%s/%d", i == COUNT - 1 ? last_parent : "/own", i);
    zoo_create_op_init(&operations[i], paths[i], "", 0, acl, 0, NULL, 0);
  }
  int code = zoo_multi(zh, COUNT, operations, results);
  printf("%d %d %d\n", code, results[COUNT - 1].err, zoo_exists(zh, paths[0], 0, NULL));
}

int main(int count, char **arguments) {
  static char long_identity[7000];
  memset(long_identity, 'u', sizeof long_identity);
  long_identity[sizeof long_identity - 2] = ':';
  zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
  zhandle_t *zh = zookeeper_init(arguments[count - 1], NULL, 30000, NULL, NULL, 0);
  zoo_add_auth(zh, "digest", long_identity, sizeof long_identity, NULL, NULL);
  if (zoo_exists(zh, "/own", 0, NULL) != ZOK) return 1;
  try_creates(zh, "/other", &ZOO_OPEN_ACL_UNSAFE);
  try_creates(zh, "/own", &ZOO_CREATOR_ALL_ACL);
  return zookeeper_close(zh);
}

#!/bin/bash
# The command meerkat in the image. `docker exec` starts as root, although the server has changed its
# user. It follows the server, which can change the files that the command uses. Without a server,
# the command stays root, and uses each file with the permissions of its owner.
PATH=/meerkat:$PATH
# A command reads zoo.cfg with the flags that zkServer.sh gives to the server.
[[ $1 == server ]] || export MEERKAT_APPLY_JAVA_FLAGS=true
if ((EUID == 0)); then
  [[ $1 == server ]] && exec /docker-entrypoint.sh meerkat "$@"
  [[ $(find /proc -maxdepth 1 -user zookeeper 2>/dev/null) ]] && exec as-zookeeper meerkat "$@"
fi
exec meerkat "$@"

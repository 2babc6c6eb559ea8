#!/bin/bash
# The command meerkat in the image. `docker exec` and the health check start as root, although the
# server has changed its user. They follow it, so that it can read the files that they write.
PATH=/meerkat:$PATH
if ((EUID == 0)) && [[ $(find /proc -maxdepth 1 -user zookeeper 2>/dev/null) ]]; then
  exec as-zookeeper meerkat "$@"
fi
exec meerkat "$@"

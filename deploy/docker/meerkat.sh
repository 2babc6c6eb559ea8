#!/bin/bash
# The command meerkat in the image. `docker exec` and the health check start as root, although the
# server has changed its user. They follow it, so that it can read the files that they write.
if ((EUID == 0)) && [[ ! -O /proc/1 ]]; then exec as-zookeeper /meerkat/meerkat "$@"; fi
exec /meerkat/meerkat "$@"

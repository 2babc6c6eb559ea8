#!/bin/bash
# ZooKeeper's zkCli.sh, which takes its variables from the same files as zkServer.sh.

# In the image, user 1000 can write those files, so root must not run them.
if ((EUID == 0)) && [[ ${BASH_SOURCE[0]} -ef /meerkat/bin/zkCli.sh ]]; then
  exec as-zookeeper /meerkat/bin/zkCli.sh "$@"
fi

directory=${ZOOCFGDIR:-$ZOO_CONF_DIR}
set -o allexport
for script in zookeeper-env.sh java.env; do
  # shellcheck source=/dev/null
  if [[ -f $directory/$script ]]; then source "$directory/$script"; fi
done
set +o allexport
exec meerkat shell --zkcli "$@"

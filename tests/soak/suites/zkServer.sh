#!/usr/bin/env bash
# Replaces the scripts with which the C client's suite starts servers: see c-servers.ts.
set -e
exec 3<>"/dev/tcp/127.0.0.1/$ORDER_PORT"
echo "${ZKMAXCNXNS:-100} $* $SERVER_JVMFLAGS" >&3
answer=$(cat <&3)
printf %s "$answer"
[[ $answer != Error* ]]

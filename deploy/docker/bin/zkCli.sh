#!/bin/sh
exec meerkat shell --zkcli "$@"

#!/usr/bin/env bash
# Creates the stores in this folder with keytool of Java 17. Their keys protect nothing.
set -euo pipefail
cd "$(dirname "$0")"
rm -f ./*.jks ./*.p12
add() { keytool -storepass password -keypass password -keystore "$@"; }
pair=(-genkeypair -alias server -dname CN=server -keyalg)
for algorithm in RSA RSASSA-PSS Ed25519; do add "${algorithm,,}.jks" -storetype JKS "${pair[@]}" "$algorithm"; done
add with-secret.p12 -genseckey -alias secret -keyalg AES -keysize 128
add with-secret.p12 "${pair[@]}" EC

#!/usr/bin/env bash
# Creates the files in this folder. They are committed, so that a seed of the fuzzer always gives the
# same inputs. Their keys protect nothing, and their certificates have no end (RFC 5280, 4.1.2.5).
set -euo pipefail
out=$(cd "$(dirname "$0")" && pwd)
cd "$(mktemp -d)"
trap 'rm -r "$PWD"' EXIT
touch index
printf '%s\n' '[ca]' default_ca=ca certificate=ca.pem private_key=ca.key database=index \
  new_certs_dir=. rand_serial=yes default_md=sha256 preserve=yes copy_extensions=copy \
  default_startdate=20200101000000Z default_enddate=99991231235959Z policy=policy \
  '[policy]' commonName=optional '[list]' issuingDistributionPoint=critical,@point \
  '[point]' fullname=URI:http://127.0.0.1/list onlyuser=TRUE >ca.cnf

ca() { openssl ca -batch -notext -config ca.cnf "$@"; }
request() {
  openssl req -new -utf8 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -out request "$@"
}
request -keyout ca.key -subj /CN=ca -addext basicConstraints=CA:true
ca -in request -selfsign -out ca.pem
request -keyout responder.key -subj /CN=responder -addext extendedKeyUsage=OCSPSigning
ca -in request -out responder.pem
request -keyout user.key -subj '/DC=a/O=Lab, Inc./OU=é+serialNumber=7/CN=alice' \
  -addext subjectAltName=DNS:a.example,IP:10.0.0.1 \
  -addext crlDistributionPoints=URI:http://127.0.0.1/list \
  -addext 'authorityInfoAccess=OCSP;URI:http://127.0.0.1/ocsp'
ca -in request -out user.pem
cp ca.pem user.pem "$out"

ca -revoke user.pem
ca -gencrl -crlexts list -crl_nextupdate 99991231235959Z -out "$out/list.pem"
openssl crl -in "$out/list.pem" -outform DER -out "$out/list.der"
for signer in ca responder; do
  openssl ocsp -index index -CA ca.pem -issuer ca.pem -cert user.pem -no_nonce -noverify \
    -rsigner $signer.pem -rkey $signer.key -respout "$out/ocsp-$signer.der"
done

cat user.key user.pem ca.pem >"$out/store.pem"
pkcs12() { openssl pkcs12 -export -in "$out/store.pem" -passout pass:password -iter 1 "$@"; }
pkcs12 -out "$out/store.p12"
pkcs12 -out "$out/store-plain.p12" -nomac -certpbe NONE -keypbe NONE
keytool -importkeystore -srckeystore "$out/store.p12" -srcstorepass password \
  -destkeystore store.jks -deststoretype JKS -deststorepass password
cp store.jks "$out"

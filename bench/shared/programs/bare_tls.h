// The least that a client has to do for a full handshake of TLS 1.2 with a client certificate:
// X25519, ECDSA and AES-128-GCM (RFC 5246, 5288, 8422). The server has all its usual work, but this
// side checks nothing and reuses its key pair, because libssl takes about as much processor time as
// the server that is measured on the same machine. It is NOT SECURE, and only for benchmarks.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <errno.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <string.h>
#include <unistd.h>

typedef unsigned char byte;

enum { CHANGE_CIPHER = 20, ALERT, HANDSHAKE, DATA };
enum { CLIENT_HELLO = 1, SERVER_HELLO, CERTIFICATE = 11, SERVER_KEY, HELLO_DONE = 14 };
enum { CERTIFICATE_VERIFY = 15, CLIENT_KEY, FINISHED = 20 };
// A buffer has room for the longest record.
enum { HEADER = 5, NONCE = 8, TAG = 16, BUFFER = HEADER + NONCE + 16384 + TAG };
enum tls_event { TLS_WAITING, TLS_CLOSED, TLS_ESTABLISHED, TLS_DATA };

struct tls {
  int fd, is_encrypted, input_length, data_length;
  unsigned long sequence;
  SHA256_CTX transcript;
  byte server_random[32], server_key[32], input[BUFFER];
  struct { byte key[2][16], salt[2][4]; } secrets;
};

static EC_KEY *signing_key;
static EVP_PKEY_CTX *exchange;
static EVP_PKEY *peer_key;
static EVP_CIPHER_CTX *cipher;
static byte certificates[BUFFER / 2], public_key[33] = {32}, output[BUFFER];
static int certificates_length, output_length;

static void put_number(byte *to, int length, unsigned long value) {
  for (; length-- > 0; value >>= 8) to[length] = value;
}

// Reads a PEM file with a P-256 key, followed by its certificate. Returns 0 if it cannot.
static int tls_load(const char *path) {
  FILE *file = fopen(path, "r");
  if (file == NULL) return 0;
  signing_key = PEM_read_ECPrivateKey(file, NULL, NULL, NULL);
  X509 *certificate = PEM_read_X509(file, NULL, NULL, NULL);
  fclose(file);
  if (!signing_key || !certificate || i2d_X509(certificate, NULL) > BUFFER / 2 - 6) return 0;
  certificates_length = 6 + i2d_X509(certificate, &(byte *){certificates + 6});
  put_number(certificates, 3, certificates_length - 3);
  put_number(certificates + 3, 3, certificates_length - 6);
  EVP_PKEY *own = EVP_PKEY_Q_keygen(NULL, NULL, "X25519");
  EVP_PKEY_get_raw_public_key(own, public_key + 1, &(size_t){32});
  peer_key = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, NULL, public_key + 1, 32);
  EVP_PKEY_derive_init(exchange = EVP_PKEY_CTX_new(own, NULL));
  return EVP_EncryptInit(cipher = EVP_CIPHER_CTX_new(), EVP_aes_128_gcm(), NULL, NULL);
}

static void hmac(const byte *key, int key_length, const byte *text, int length, byte *result) {
  for (int is_outer = 0; is_outer < 2; is_outer++) {
    byte pad[64];
    for (int i = 0; i < 64; i++) pad[i] = (i < key_length ? key[i] : 0) ^ (is_outer ? 0x5c : 0x36);
    SHA256_CTX hash;
    SHA256_Init(&hash);
    SHA256_Update(&hash, pad, 64);
    SHA256_Update(&hash, is_outer ? result : text, is_outer ? 32 : length);
    SHA256_Final(result, &hash);
  }
}

// The first 64 bytes of the pseudorandom function.
static void prf(const byte *key, int key_length, const char *label, const byte *seed,
                int seed_length, byte *result) {
  byte text[128];
  int length = strlen(label) + seed_length;
  memcpy(stpcpy((char *)text + 32, label), seed, seed_length);
  for (int at = 0; at < 64; at += 32) {
    hmac(key, key_length, at == 0 ? text + 32 : text, at == 0 ? length : 32, text);
    hmac(key, key_length, text, 32 + length, result + at);
  }
}

static void start_cipher(struct tls *tls, int is_reading, const byte *nonce) {
  byte iv[4 + NONCE];
  memcpy(iv, tls->secrets.salt[is_reading], 4);
  memcpy(iv + 4, nonce, NONCE);
  EVP_CipherInit_ex(cipher, NULL, NULL, tls->secrets.key[is_reading], iv, !is_reading);
}

static void add_record(struct tls *tls, int type, const byte *content, int length) {
  byte *record = output + output_length, *body = record + HEADER;
  put_number(record, 3, type << 16 | 0x303);
  put_number(record + 3, 2, length);
  if (tls->is_encrypted) {
    put_number(body, NONCE, tls->sequence++);
    start_cipher(tls, 0, body);
    EVP_CipherUpdate(cipher, NULL, &(int){0}, body, NONCE);
    EVP_CipherUpdate(cipher, NULL, &(int){0}, record, HEADER);
    EVP_CipherUpdate(cipher, body + NONCE, &(int){0}, content, length);
    EVP_CipherFinal_ex(cipher, body, &(int){0});
    EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, TAG, body + NONCE + length);
    put_number(record + 3, 2, length += NONCE + TAG);
  } else {
    memcpy(body, content, length);
  }
  output_length += HEADER + length;
}

static void add_message(struct tls *tls, int type, const byte *body, int length) {
  byte message[BUFFER];
  put_number(message, 4, type << 24 | length);
  memcpy(message + 4, body, length);
  SHA256_Update(&tls->transcript, message, 4 + length);
  add_record(tls, HANDSHAKE, message, 4 + length);
}

// A failed write shows as a closed connection at the next read.
static void flush(struct tls *tls) {
  (void)!write(tls->fd, output, output_length);
  output_length = 0;
}

static void hash_so_far(SHA256_CTX transcript, byte *hash) { SHA256_Final(hash, &transcript); }

static void answer_server_hello(struct tls *tls) {
  // The client's random is all zeros: before the server's in one seed, after it in the other.
  byte randoms[96] = {0}, shared[32], master[64], block[64], hash[32], signature[80] = {4, 3};
  memcpy(randoms + 32, tls->server_random, 32);
  EVP_PKEY_set1_encoded_public_key(peer_key, tls->server_key, 32);
  EVP_PKEY_derive_set_peer_ex(exchange, peer_key, 0);
  EVP_PKEY_derive(exchange, shared, &(size_t){32});
  prf(shared, 32, "master secret", randoms, 64, master);
  prf(master, 48, "key expansion", randoms + 32, 64, block);
  memcpy(&tls->secrets, block, sizeof tls->secrets);
  add_message(tls, CERTIFICATE, certificates, certificates_length);
  add_message(tls, CLIENT_KEY, public_key, sizeof public_key);
  unsigned length;
  hash_so_far(tls->transcript, hash);
  ECDSA_sign(0, hash, 32, signature + 4, &length, signing_key);
  put_number(signature + 2, 2, length);
  add_message(tls, CERTIFICATE_VERIFY, signature, 4 + length);
  add_record(tls, CHANGE_CIPHER, &(byte){1}, 1);
  tls->is_encrypted = 1;
  hash_so_far(tls->transcript, hash);
  prf(master, 48, "client finished", hash, 32, block);
  add_message(tls, FINISHED, block, 12);
  flush(tls);
}

// Sends the hello on the connected socket `tls->fd`.
static void tls_start(struct tls *tls) {
  static const byte hello[] = {
      3, 3, [34] = 0, 0, 2, 0xc0, 0x2b, 1, 0, // version, random, session, suite, compression
      0, 18, 0, 10, 0, 6, 0, 4, 0, 29, 0, 23, // extensions: the groups X25519 and P-256
      0, 13, 0, 4, 0, 2, 4, 3};               // and ECDSA with SHA-256
  *tls = (struct tls){tls->fd};
  SHA256_Init(&tls->transcript);
  add_message(tls, CLIENT_HELLO, hello, sizeof hello);
  flush(tls);
}

static void tls_write(struct tls *tls, const byte *data, int length) {
  add_record(tls, DATA, data, length);
  flush(tls);
}

// Java sends several messages of a handshake in one record. No server splits a message.
static enum tls_event on_record(struct tls *tls, int type, const byte *body, int length, byte *data) {
  if (type == ALERT) return TLS_CLOSED;
  if (type == CHANGE_CIPHER) return TLS_WAITING;
  if (type == DATA) {
    start_cipher(tls, 1, body);
    EVP_CipherUpdate(cipher, data, &tls->data_length, body + NONCE, length - NONCE - TAG);
    return TLS_DATA;
  }
  if (tls->is_encrypted) return TLS_ESTABLISHED;
  SHA256_Update(&tls->transcript, body, length);
  for (const byte *end = body + length; body < end; body += 4 + (body[2] << 8 | body[3])) {
    if (body[0] == SERVER_HELLO) memcpy(tls->server_random, body + 6, 32);
    if (body[0] == SERVER_KEY) memcpy(tls->server_key, body + 8, 32);
    if (body[0] == HELLO_DONE) answer_server_hello(tls);
  }
  return TLS_WAITING;
}

// Whether a whole record has been read from the socket, so that no poll would report it.
static inline int tls_has_record(const struct tls *tls) {
  return tls->input_length >= HEADER + (tls->input[3] << 8 | tls->input[4]);
}

// Reads until the next event. With TLS_DATA, `data` has the `data_length` bytes of one record.
static enum tls_event tls_read(struct tls *tls, byte data[BUFFER]) {
  for (byte *input = tls->input;;) {
    int end = HEADER + (input[3] << 8 | input[4]);
    if (tls->input_length >= end) {
      enum tls_event event = on_record(tls, input[0], input + HEADER, end - HEADER, data);
      memmove(input, input + end, tls->input_length -= end);
      if (event != TLS_WAITING) return event;
    } else {
      int count = read(tls->fd, input + tls->input_length, BUFFER - tls->input_length);
      if (count <= 0) return count < 0 && errno == EAGAIN ? TLS_WAITING : TLS_CLOSED;
      tls->input_length += count;
    }
  }
}

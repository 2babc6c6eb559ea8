# Builds the C client and its tests for c-suite.ts, which sets the variables that are not set here.
VPATH = src src/hashtable tests $(OWN_FOLDER)

features = OPENSSL_H CYRUS_SASL_H ARPA_INET_H NETDB_H NETINET_IN_H STRING_H SYS_SOCKET_H \
  SYS_TIME_H UNISTD_H POLL
CPPFLAGS = -w -I. -Iinclude -Isrc -D_GNU_SOURCE -DTHREADED -DUSE_STATIC_LIB $(features:%=-DHAVE_%) \
  -DPOLL_NFDS_TYPE=nfds_t -DZKSERVER_CMD='"bin/zkServer.sh"'
# OpenSSL 3 has removed this function.
CFLAGS = '-DFIPS_mode()=0'
CXXFLAGS = -std=gnu++11 -include time.h

library = zookeeper zookeeper.jute recordio zk_log zk_hashtable zk_sasl addrvec mt_adaptor \
  hashtable hashtable_itr
driver = TestDriver Util LibCSymTable ThreadingUtil ZooKeeperQuorumServer wrappers
objects = $(addsuffix .o,$(basename $(TESTS)) $(library) $(driver))

suite: $(objects)
	$(CXX) -o $@ $^ -Wl,--wrap=zookeeper_init,--wrap=connect,--wrap=getpeername \
	  -lcppunit -lssl -lcrypto -lsasl2 -lpthread

$(objects): | config.h zookeeper.jute.c

config.h:
	echo '#define PACKAGE_STRING "zookeeper C client"' >$@

zookeeper.jute.c:
	java org.apache.jute.compiler.generated.Rcc -l c $(SCHEMA)

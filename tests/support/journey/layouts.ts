/** The usual ways in which ZooKeeper is installed. */
import { createHash } from 'node:crypto';

/** The files, user and options of a ZooKeeper member. */
export interface Layout {
  readonly zooCfg: string;
  readonly dataDir: string;
  readonly user: string;
  /** The lines of zoo.cfg beside the usual ones. */
  readonly lines: readonly string[];
  /** The host in a member's own line, if not its name. */
  readonly ownHost?: string;
  /** Those of the JVM, which the operator copies to `MEERKAT_OPTS`. */
  readonly options: readonly string[];
  /** A script that gives a machine what no command of Meerkat brings there. */
  readonly provision: string;
  /** The user of the applications, if they need SASL. */
  readonly sasl?: { readonly username: string; readonly password: string };
}

/** Debian's package, with a zoo.cfg as ZooKeeper's manual has it. */
export const debian: Layout = {
  zooCfg: '/etc/zookeeper/conf/zoo.cfg',
  dataDir: '/var/lib/zookeeper',
  user: 'zookeeper',
  lines: [],
  options: [],
  provision: `mkdir -p /etc/zookeeper/conf_example; ln -sfn conf_example /etc/zookeeper/conf`,
};

/** The superuser of `tarball`. */
export const superuser = 'super:tarball';

export const tarball: Layout = {
  zooCfg: '/usr/local/zookeeper/conf/zoo.cfg',
  dataDir: '/usr/local/zookeeper/data',
  user: 'zookeeper',
  lines: ['dataLogDir=/usr/local/zookeeper/logs'],
  ownHost: '0.0.0.0',
  options: [
    `-Dzookeeper.DigestAuthenticationProvider.superDigest=super:${createHash('sha1').update(superuser).digest('base64')}`,
  ],
  provision: 'install -d -o zookeeper /usr/local/zookeeper',
};

const login = 'org.apache.zookeeper.server.auth.DigestLoginModule required';

/** The server that comes with Kafka. Its file turns the admin server off. */
export const kafka: Layout = {
  zooCfg: '/etc/kafka/zookeeper.properties',
  dataDir: '/var/lib/kafka-zookeeper',
  user: 'kafka',
  lines: [
    'maxClientCnxns=0',
    'admin.enableServer=false',
    'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  ],
  options: [
    '-Djava.security.auth.login.config=/etc/kafka/jaas.conf',
    '-Dzookeeper.sessionRequireClientSASLAuth=true',
    '-Djute.maxbuffer=4194304',
    '-Dzookeeper.fips-mode=false',
  ],
  provision: `mkdir -p /etc/kafka; cd /etc/kafka
    echo 'Server { ${login} user_kafka="secret"; };' >jaas.conf
    echo 'Client { ${login} username="kafka" password="secret"; };' >client.conf
    echo java.security.auth.login.config=$PWD/client.conf >client.properties`,
  sasl: { username: 'kafka', password: 'secret' },
};

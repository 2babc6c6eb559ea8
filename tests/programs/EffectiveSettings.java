import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.RequestThrottler;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.command.FourLetterCommands;
import org.apache.zookeeper.server.persistence.FilePadding;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * Says what ZooKeeper's server makes of configuration files. On stdin, for each file, a line with the names of the wanted
 * settings, then the file in base64; on stdout one line: "refused", or for each setting a tab and its effective value,
 * "fails" when the server could not start with it. Most settings are read when a class is loaded, so each file has classes of
 * its own, unless the names begin with "shared": then only settings of QuorumPeerConfig are wanted.
 */
public final class EffectiveSettings {
  public static void main(String[] args) throws Exception {
    String[] entries = System.getProperty("java.class.path").split(":");
    URL[] urls = new URL[entries.length];
    for (int i = 0; i < urls.length; i++) urls[i] = new File(entries[i]).toURI().toURL();
    Path file = Files.createTempFile(Path.of(args[0]), "zoo", ".cfg");
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    Properties before = (Properties) System.getProperties().clone();
    Method sharedAnswer = answerIn(urls);
    for (String names = in.readLine(); names != null; names = in.readLine()) {
      Files.write(file, Base64.getDecoder().decode(in.readLine()));
      System.setProperties((Properties) before.clone());
      Method answer = names.startsWith("shared ") ? sharedAnswer : answerIn(urls);
      System.out.println(answer.invoke(null, file.toString(), names.replaceFirst("^shared ", "")));
    }
  }

  /** The method below, among classes that nobody has used yet. */
  private static Method answerIn(URL[] urls) throws Exception {
    ClassLoader loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
    return loader.loadClass("EffectiveSettings$OneFile").getMethod("answer", String.class, String.class);
  }

  /** Runs with classes of its own. */
  public static final class OneFile {
    /** Settings that Java takes from its command line only; here they may stand in the file, too. */
    private static final String[] COMMAND_LINE_ONLY = {
      "jute.maxbuffer", "readonlymode.enabled", "znode.container.checkIntervalMs", "znode.container.maxPerMinute",
      "znode.container.maxNeverUsedIntervalMs",
    };

    public static String answer(String path, String names) throws Exception {
      QuorumPeerConfig config = new QuorumPeerConfig();
      QuorumPeerConfig.setStandaloneEnabled(true);
      QuorumPeerConfig.setReconfigEnabled(false);
      try {
        config.parse(path);
      } catch (Exception e) {
        return "refused";
      }
      for (String key : COMMAND_LINE_ONLY) {
        String value = System.getProperty("zookeeper." + key);
        if (value != null) System.setProperty(key, value);
      }
      Map<String, Callable<Object>> settings = settings(config, new File(path).getParentFile());
      StringBuilder out = new StringBuilder();
      for (String name : names.split(" ")) {
        Callable<Object> setting = settings.get(name);
        if (setting == null) throw new IllegalArgumentException("no such setting: " + name);
        out.append('\t').append(valueOf(setting));
      }
      return out.toString();
    }

    private static String valueOf(Callable<Object> setting) {
      try {
        return asciiOf(String.valueOf(setting.call()));
      } catch (Throwable e) {
        return "fails";
      }
    }

    /** Anything but printable ASCII as a number in braces. */
    private static String asciiOf(String text) {
      StringBuilder out = new StringBuilder();
      for (char c : text.toCharArray()) {
        if (c >= ' ' && c <= '~') out.append(c);
        else out.append('{').append((int) c).append('}');
      }
      return out.toString();
    }

    private static Map<String, Callable<Object>> settings(QuorumPeerConfig config, File directory) {
      Map<String, Callable<Object>> all = new LinkedHashMap<>();
      all.put("dataDir", () -> config.getDataDir());
      all.put("dataLogDir", () -> config.getDataLogDir());
      all.put("clientPort", () -> config.getClientPortAddress().getPort());
      all.put("clientPortAddress", () -> addressOf(config.getClientPortAddress()));
      all.put("clientPortListenBacklog", () -> config.getClientPortListenBacklog());
      all.put("tickTime", () -> config.getTickTime());
      all.put("minSessionTimeout", () -> config.getMinSessionTimeout());
      all.put("maxSessionTimeout", () -> config.getMaxSessionTimeout());
      all.put("maxClientCnxns", () -> config.getMaxClientCnxns());
      all.put("autopurge.snapRetainCount", () -> config.getSnapRetainCount());
      all.put("autopurge.purgeInterval", () -> config.getPurgeIntervalInMs());
      all.put("initLimit", () -> config.getInitLimit());
      all.put("syncLimit", () -> config.getSyncLimit());
      all.put("connectToLearnerMasterLimit", () -> config.getConnectToLearnerMasterLimit());
      all.put("electionAlg", () -> config.getElectionAlg());
      all.put("quorumListenOnAllIPs", () -> config.getQuorumListenOnAllIPs());
      all.put("peerType", () -> config.getPeerType());
      all.put("standaloneEnabled", () -> QuorumPeerConfig.isStandaloneEnabled());
      all.put("reconfigEnabled", () -> QuorumPeerConfig.isReconfigEnabled());
      all.put("localSessionsEnabled", () -> config.areLocalSessionsEnabled());
      all.put("localSessionsUpgradingEnabled", () -> config.isLocalSessionsUpgradingEnabled());
      all.put("observerMasterPort", () -> config.getObserverMasterPort());
      all.put("syncEnabled", () -> config.getSyncEnabled());
      all.put("oraclePath", () -> field("server.quorum.QuorumPeerConfig", "oraclePath", config));
      all.put("multiAddress.enabled", () -> config.isMultiAddressEnabled());
      all.put("maxCnxns", () -> {
        ServerCnxnFactory factory = ServerCnxnFactory.createFactory();
        Method read = ServerCnxnFactory.class.getDeclaredMethod("initMaxCnxns");
        read.setAccessible(true);
        read.invoke(factory);
        return factory.getMaxCnxns();
      });
      all.put("nio.sessionlessCnxnTimeout", () -> {
        ServerCnxnFactory factory = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 0);
        try {
          return field("server.NIOServerCnxnFactory", "sessionlessCnxnTimeout", factory);
        } finally {
          factory.shutdown();
        }
      });
      all.put("clientTcpKeepAlive", () -> Boolean.getBoolean("zookeeper.clientTcpKeepAlive"));
      all.put("4lw.commands.whitelist", () -> {
        StringBuilder words = new StringBuilder();
        for (String word : new String[] {"ruok", "stat", "mntr", "srvr"}) {
          if (FourLetterCommands.isEnabled(word)) words.append(word).append(' ');
        }
        return words.toString().trim();
      });
      storageSettings(all, directory);
      requestSettings(all);
      throttleSettings(all);
      ensembleSettings(all);
      return all;
    }

    private static void storageSettings(Map<String, Callable<Object>> all, File directory) {
      all.put("snapCount", () -> ZooKeeperServer.getSnapCount());
      all.put("snapSizeLimitInKb", () -> ZooKeeperServer.getSnapSizeInBytes() / 1024);
      all.put("preAllocSize", () -> FilePadding.getPreAllocSize() / 1024);
      all.put("txnLogSizeLimitInKb", () -> {
        long bytes = (Long) field("server.persistence.FileTxnLog", "txnLogSizeLimit", null);
        return bytes < 0 ? bytes : bytes / 1024;
      });
      all.put("forceSync", () -> field("server.persistence.FileTxnLog", "forceSync", new FileTxnLog(directory)));
      all.put("fsync.warningthresholdms", () -> field("server.persistence.FileTxnLog", "fsyncWarningThresholdMS", null));
      all.put("snapshot.compression.method", () -> SnapStream.getStreamMode());
      all.put("snapshot.trust.empty", () -> field("server.persistence.FileTxnSnapLog", "trustEmptySnapshot", snapLog(directory)));
      all.put("db.autocreate", () -> field("server.persistence.FileTxnSnapLog", "autoCreateDB", snapLog(directory)));
      all.put("datadir.autocreate", () -> {
        File missing = Files.createTempDirectory(directory.toPath(), "data").toFile();
        try {
          new FileTxnSnapLog(new File(missing, "a"), new File(missing, "a"));
          return true;
        } catch (FileTxnSnapLog.DatadirException e) {
          return false;
        }
      });
      all.put("commitLogCount", () -> new ZKDatabase(null).commitLogCount);
      all.put("snapshotSizeFactor", () -> field("server.ZKDatabase", "snapshotSizeFactor", new ZKDatabase(null)));
    }

    private static void requestSettings(Map<String, Callable<Object>> all) {
      all.put("jute.maxbuffer", () -> org.apache.jute.BinaryInputArchive.maxBuffer);
      all.put("globalOutstandingLimit", () -> new ZooKeeperServer().getGlobalOutstandingLimit());
      all.put("multiRead.maxOps", () -> throttling("MultiRead", "multiReadMaxOps"));
      all.put("multiRead.maxResponseBytes", () -> throttling("MultiRead", "multiReadMaxResponseBytes"));
      all.put("largeRequestThreshold", () -> throttling("LargeRequest", "largeRequestThreshold"));
      all.put("largeRequestMaxBytes", () -> throttling("LargeRequest", "largeRequestMaxBytes"));
      all.put("digest.enabled", () -> ZooKeeperServer.isDigestEnabled());
      all.put("closeSessionTxn.enabled", () -> ZooKeeperServer.isCloseSessionTxnEnabled());
      all.put("extendedTypesEnabled", () -> EphemeralType.extendedEphemeralTypesEnabled());
      all.put("emulate353TTLNodes", () -> Boolean.getBoolean("zookeeper.emulate353TTLNodes"));
      all.put("enforceQuota", () -> ZooKeeperServer.enforceQuota);
      all.put("skipACL", () -> field("server.ZooKeeperServer", "skipACL", null));
      all.put("enableEagerACLCheck", () -> field("server.ZooKeeperServer", "enableEagerACLCheck", null));
      all.put("readonlymode.enabled", () -> Boolean.getBoolean("readonlymode.enabled"));
      all.put("znode.container.checkIntervalMs", () -> Integer.getInteger("znode.container.checkIntervalMs", 60000));
      all.put("znode.container.maxPerMinute", () -> Integer.getInteger("znode.container.maxPerMinute", 10000));
      all.put("znode.container.maxNeverUsedIntervalMs", () -> Long.getLong("znode.container.maxNeverUsedIntervalMs", 300000));
      all.put("request_throttle_max_requests", () -> RequestThrottler.getMaxRequests());
      all.put("request_throttle_drop_stale", () -> RequestThrottler.getDropStaleRequests());
      all.put("request_stale_connection_check", () -> Request.getStaleConnectionCheck());
      all.put("request_stale_latency_check", () -> Request.getStaleLatencyCheck());
      all.put("throttled_op_wait_time", () -> field("server.ZooKeeperServer", "throttledOpWaitTime", null));
      all.put("DigestAuthenticationProvider.enabled", () -> DigestAuthenticationProvider.isEnabled());
    }

    private static void throttleSettings(Map<String, Callable<Object>> all) {
      String[][] names = {
        {"tokens", "TOKENS"}, {"fill_time", "FILL_TIME"}, {"fill_count", "FILL_COUNT"}, {"freeze_time", "FREEZE_TIME"},
        {"drop_increase", "DROP_INCREASE"}, {"drop_decrease", "DROP_DECREASE"}, {"decrease_ratio", "DECREASE_RATIO"},
      };
      for (String[] name : names) {
        all.put("connection_throttle_" + name[0],
            () -> field("server.BlueThrottle", "DEFAULT_CONNECTION_THROTTLE_" + name[1], null));
      }
      for (String kind : new String[] {"local", "renew", "global"}) {
        all.put("connection_throttle_" + kind + "_session_weight",
            () -> field("server.BlueThrottle", "DEFAULT_" + kind.toUpperCase() + "_SESSION_WEIGHT", null));
      }
      all.put("connection_throttle_weight_enabled", () -> field("server.BlueThrottle", "connectionWeightEnabled", null));
    }

    private static void ensembleSettings(Map<String, Callable<Object>> all) {
      all.put("leaderServes", () -> !System.getProperty("zookeeper.leaderServes", "yes").equals("no"));
      all.put("cnxTimeout", () -> {
        String value = System.getProperty("zookeeper.cnxTimeout");
        return value == null ? 5000 : Integer.parseInt(value);
      });
      all.put("quorumCnxnTimeoutMs", () -> field("server.quorum.QuorumPeer", "quorumCnxnTimeoutMs", null));
      all.put("electionPortBindRetry", () -> Integer.getInteger("zookeeper.electionPortBindRetry", 3));
      all.put("observer.syncEnabled", () -> {
        String value = System.getProperty("zookeeper.observer.syncEnabled");
        return value == null || Boolean.parseBoolean(value);
      });
      all.put("tcpKeepAlive", () -> Boolean.getBoolean("zookeeper.tcpKeepAlive"));
      all.put("fastleader.minNotificationInterval",
          () -> field("server.quorum.FastLeaderElection", "minNotificationInterval", null));
      all.put("fastleader.maxNotificationInterval",
          () -> field("server.quorum.FastLeaderElection", "maxNotificationInterval", null));
      all.put("leader.maxTimeToWaitForEpoch", () -> field("server.quorum.Leader", "maxTimeToWaitForEpoch", null));
      all.put("leaderConnectDelayDuringRetryMs",
          () -> field("server.quorum.Learner", "leaderConnectDelayDuringRetryMs", null));
      all.put("leader.maxConcurrentSnapSyncs", () -> field("server.quorum.LearnerMaster", "DEFAULT_CONCURRENT_SNAPSYNCS", null));
      all.put("leader.maxConcurrentDiffSyncs", () -> field("server.quorum.LearnerMaster", "DEFAULT_CONCURRENT_DIFF_SYNCS", null));
      all.put("observer.reconnectDelayMs", () -> field("server.quorum.Observer", "reconnectDelayMs", null));
      all.put("observer.election.DelayMs", () -> field("server.quorum.Observer", "observerElectionDelayMs", null));
      all.put("observerMaster.sizeLimit", () -> field("server.quorum.ObserverMaster", "pktsSizeLimit", null));
    }

    private static Object throttling(String kind, String name) throws Exception {
      ZooKeeperServer server = new ZooKeeperServer();
      Method read = ZooKeeperServer.class.getDeclaredMethod("init" + kind + "ThrottlingSettings");
      read.setAccessible(true);
      read.invoke(server);
      return field("server.ZooKeeperServer", name, server);
    }

    private static FileTxnSnapLog snapLog(File directory) throws Exception {
      String autocreate = System.getProperty("zookeeper.datadir.autocreate", "true");
      System.setProperty("zookeeper.datadir.autocreate", "true");
      try {
        return new FileTxnSnapLog(directory, directory);
      } finally {
        System.setProperty("zookeeper.datadir.autocreate", autocreate);
      }
    }

    private static Object field(String className, String name, Object instance) throws Exception {
      Field field = Class.forName("org.apache.zookeeper." + className).getDeclaredField(name);
      field.setAccessible(true);
      return field.get(instance);
    }

    private static String addressOf(InetSocketAddress address) {
      return address.getAddress().isAnyLocalAddress() ? "any" : address.getAddress().getHostAddress();
    }
  }
}

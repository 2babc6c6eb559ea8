import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import org.apache.solr.client.solrj.*;
import org.apache.solr.client.solrj.impl.*;
import org.apache.solr.client.solrj.request.CollectionAdminRequest;
import org.apache.solr.common.SolrDocument;
import org.apache.solr.common.SolrException;
import org.apache.solr.common.SolrInputDocument;
import org.apache.solr.common.cloud.*;

/**
 * Indexes documents in a collection of two shards with two replicas each, and answers one command
 * per line. Arguments: the ensemble, the collection, its configset, and the timeout of a command in ms.
 */
public class SolrLoad {
  static final int SHARDS = 2;
  static final int REPLICAS = 2;
  static final int BATCH = 20;
  static final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  static CloudSolrClient client;
  static ZkStateReader state;
  static String collection;
  static long patienceMs;

  public static void main(String[] args) throws Exception {
    collection = args[1];
    patienceMs = Long.parseLong(args[3]);
    String[] ensemble = args[0].split("(?=/)", 2);
    Optional<String> chroot = Arrays.stream(ensemble).skip(1).findFirst();
    client = new CloudHttp2SolrClient.Builder(List.of(ensemble[0].split(",")), chroot).build();
    state = ZkStateReader.from(client);
    ZkMaintenanceUtils.uploadToZK(state.getZkClient(), Path.of(args[2]), "/configs/" + collection, null);
    CollectionAdminRequest.createCollection(collection, collection, SHARDS, REPLICAS).process(client);
    untilInSync();
    Thread thread = new Thread(SolrLoad::index);
    thread.setDaemon(true);
    thread.start();
    System.out.println("ready");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) System.out.println(execute(line));
  }

  static Object execute(String command) throws Exception {
    switch (command) {
      case "progress" -> untilProgress();
      case "in-sync" -> untilInSync();
      case "reload" -> { return reload(); }
      case "read-back" -> { return readBack(); }
      default -> throw new IllegalArgumentException(command);
    }
    return "ok";
  }

  static void index() {
    for (long next = 0; ; next += BATCH) {
      List<String> ids = new ArrayList<>();
      for (int index = 0; index < BATCH; index++) ids.add("document-" + (next + index));
      try {
        Thread.sleep(200);
        client.add(collection, ids.stream().map(id -> new SolrInputDocument("id", id)).toList());
        acknowledged.addAll(ids);
      } catch (Exception error) {
        System.err.println("not acknowledged: " + error);
      }
    }
  }

  /** Creates an alias, which needs ZooKeeper and the overseer, and waits for further documents. */
  static void untilProgress() throws Exception {
    String alias = "alias-" + UUID.randomUUID();
    until(alias + " is created", () -> CollectionAdminRequest.createAlias(alias, collection).process(client).getStatus() == 0);
    until(alias + " is searched", () -> client.query(alias, new SolrQuery("id:none")).getStatus() == 0);
    int count = acknowledged.size();
    until("documents are indexed", () -> acknowledged.size() > count + BATCH);
  }

  static void untilInSync() throws Exception {
    until("all replicas are active", () -> {
      Set<String> live = state.getClusterState().getLiveNodes();
      return replicas().stream().filter(replica -> replica.isActive(live)).count() == SHARDS * REPLICAS;
    });
  }

  static List<Replica> replicas() {
    return state.getCollectionLive(collection).getReplicas();
  }

  /** Makes all cores read their configset again. */
  static String reload() throws Exception {
    try {
      return CollectionAdminRequest.reloadCollection(collection).process(client).isSuccess() ? "ok" : "failed";
    } catch (SolrException error) {
      return "failed";
    }
  }

  /** Returns the number of acknowledged documents, and of those that a replica of their shard lacks. */
  static String readBack() throws Exception {
    Set<String> expected = new HashSet<>(acknowledged);
    client.commit(collection);
    Map<String, Integer> copies = new HashMap<>();
    for (Replica replica : replicas()) {
      try (SolrClient core = new Http2SolrClient.Builder(replica.getBaseUrl()).build()) {
        SolrQuery all = new SolrQuery("*:*").setRows(1_000_000).setParam("distrib", false);
        for (SolrDocument found : core.query(replica.getCoreName(), all).getResults()) {
          copies.merge((String) found.get("id"), 1, Integer::sum);
        }
      }
    }
    return expected.size() + " " + expected.stream().filter(id -> copies.getOrDefault(id, 0) != REPLICAS).count();
  }

  static void until(String what, Callable<Boolean> condition) throws Exception {
    Exception last = null;
    for (long end = System.nanoTime() + patienceMs * 1_000_000; System.nanoTime() < end; Thread.sleep(250)) {
      try {
        if (condition.call()) return;
      } catch (SolrException | SolrServerException error) {
        last = error;
      }
    }
    System.out.println("error never within " + patienceMs + " ms: " + what + "; last failure: " + last);
    System.exit(1);
  }
}

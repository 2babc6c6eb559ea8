import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;

/**
 * Watches a subtree. Arguments: a port and a path. After a lost connection, it waits for a line
 * with the next port, and prints the events that arrive there before the first reply.
 */
public class RecursiveWatcher implements HostProvider {
  private volatile CompletableFuture<String> port = new CompletableFuture<>();
  private volatile CompletableFuture<Void> isWaiting = new CompletableFuture<>();

  public static void main(String[] args) throws Exception {
    RecursiveWatcher hosts = new RecursiveWatcher();
    hosts.port.complete(args[0]);
    ZooKeeper zk = new ZooKeeper("127.0.0.1:" + args[0], 600_000, event -> {}, false, hosts);
    // Watchers and callbacks run in one thread, in the order of the connection.
    List<String> events = new ArrayList<>();
    Watcher watcher = event -> {
      if (event.getPath() != null) events.add(event.getType() + " " + event.getPath());
    };
    zk.addWatch(args[1], watcher, AddWatchMode.PERSISTENT_RECURSIVE);
    System.out.println("ready");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      hosts.isWaiting.join();
      zk.exists("/", false, (code, path, context, stat) -> {
        System.out.println(code == 0 ? String.join(",", events) : "error " + code);
        events.clear();
      }, null);
      hosts.port.complete(line);
    }
  }

  @Override
  public InetSocketAddress next(long spinDelayMs) {
    isWaiting.complete(null);
    return new InetSocketAddress("127.0.0.1", Integer.parseInt(port.join()));
  }

  @Override
  public void onConnected() {
    port = new CompletableFuture<>();
    isWaiting = new CompletableFuture<>();
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
    return false;
  }
}

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Sessions of ZooKeeper's own client, with the lines of externalLibrary in bench/shared/libraries.mjs.
 * Usage: JavaSessions connectString
 */
public final class JavaSessions {
    private static final Map<String, CompletableFuture<ZooKeeper>> clients = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] words = line.split(" ");
            String id = words[1];
            if (words[0].equals("open")) open(id, arguments[0], Integer.parseInt(words[2]));
            else if (words[0].equals("lock")) lock(id, words[2]);
            else close(clients.remove(id).join());
        }
        System.exit(0);
    }

    private static void open(String id, String servers, int timeoutMs) throws Exception {
        // The first event can come before the constructor has returned.
        CompletableFuture<ZooKeeper> client = new CompletableFuture<>();
        clients.put(id, client);
        client.complete(new ZooKeeper(servers, timeoutMs, event -> {
            KeeperState state = event.getState();
            if (state == KeeperState.SyncConnected) say(id, "connected " + client.join().getSessionId());
            if (state == KeeperState.Disconnected) say(id, "disconnected");
            if (state == KeeperState.Expired) say(id, "expired");
        }));
    }

    private static void lock(String id, String path) {
        clients.get(id).join().create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL,
            (code, unusedPath, context, name) -> {
                if (code == 0) say(id, "locked");
            }, null);
    }

    /** Closing waits for a member, so it must not delay the next line. */
    private static void close(ZooKeeper client) {
        new Thread(() -> {
            try {
                client.close();
            } catch (InterruptedException error) {
                Thread.currentThread().interrupt();
            }
        }).start();
    }

    private static void say(String id, String event) {
        System.out.println(id + " " + event);
    }
}

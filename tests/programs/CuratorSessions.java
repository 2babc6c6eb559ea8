import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;

/**
 * Many clients with Curator's defaults. bench/shared/libraries.mjs describes the commands and events.
 * Usage: CuratorSessions host:port,...
 */
public final class CuratorSessions {
    private final String id;
    private final CuratorFramework client;
    /** The handle of the first session. Curator replaces it after a loss. */
    private ZooKeeper handle;

    public static void main(String[] arguments) throws Exception {
        Map<String, CuratorSessions> sessions = new HashMap<>();
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            String[] words = input.nextLine().split(" ");
            String id = words[1];
            switch (words[0]) {
                case "open" -> sessions.put(id, new CuratorSessions(id, arguments[0], Integer.parseInt(words[2])));
                case "lock" -> sessions.get(id).lock(words[2]);
                case "close" -> new Thread(sessions.remove(id).client::close).start();
                default -> throw new IllegalArgumentException("Unknown command " + words[0]);
            }
        }
        System.exit(0);
    }

    private CuratorSessions(String id, String servers, int timeoutMs) {
        this.id = id;
        client = CuratorFrameworkFactory.builder()
            .connectString(servers)
            .sessionTimeoutMs(timeoutMs)
            .retryPolicy(new ExponentialBackoffRetry(1000, 3))
            .build();
        client.getConnectionStateListenable().addListener((unused, state) -> report(eventOf(state)));
        client.start();
    }

    private void lock(String path) throws Exception {
        client.create().withMode(CreateMode.EPHEMERAL).forPath(path);
        report("locked");
    }

    private String eventOf(ConnectionState state) {
        try {
            if (handle == null) handle = client.getZookeeperClient().getZooKeeper();
        } catch (Exception error) {
            throw new IllegalStateException(error);
        }
        if (state.isConnected()) return "connected " + handle.getSessionId();
        if (state == ConnectionState.SUSPENDED) return "disconnected";
        // A server reports the expiry by granting a timeout of 0.
        return handle.getSessionTimeout() == 0 ? "expired" : "gave-up";
    }

    private void report(String event) {
        System.out.println(id + " " + event);
    }
}

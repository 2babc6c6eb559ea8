import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/**
 * Keeps a client of ZooKeeper and one of Curator. For each line on stdin, waits until both sessions have expired and
 * both clients have written again. Usage: ReturningClients host:port,...
 */
public final class ReturningClients {
    private static final int TIMEOUT_MS = 60_000;

    public static void main(String[] args) throws Exception {
        Semaphore expired = new Semaphore(0);
        Semaphore lost = new Semaphore(0);
        CuratorFramework curator = CuratorFrameworkFactory.builder().connectString(args[0])
            .sessionTimeoutMs(TIMEOUT_MS).ensembleTracker(false).retryPolicy(new RetryForever(100)).build();
        curator.getConnectionStateListenable().addListener((client, state) -> {
            if (state == ConnectionState.LOST) lost.release();
        });
        curator.start();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (;;) {
            ZooKeeper plain = new ZooKeeper(args[0], TIMEOUT_MS, event -> {
                if (event.getState() == KeeperState.Expired) expired.release();
            });
            retry(() -> plain.setData("/", null, -1));
            retry(() -> curator.setData().forPath("/"));
            System.out.println("ready");
            if (input.readLine() == null) return;
            expired.acquire();
            lost.acquire();
        }
    }

    private static void retry(Callable<?> write) throws Exception {
        for (;;) {
            try {
                write.call();
                return;
            } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException error) {
                Thread.sleep(50);
            }
        }
    }
}

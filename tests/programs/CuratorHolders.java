import java.io.File;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.StandardLockInternalsDriver;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;

/**
 * Two clients that take Curator's InterProcessMutex in turns.
 * Usage: CuratorHolders host:port path sessionTimeoutMs keepFile
 *
 * <p>A client keeps the lock for 200 ms, and further while keepFile exists. It prints "lock time name holds session"
 * after it has acquired the lock, and "lock time name ends reason" before it releases it, or when it is SUSPENDED or
 * LOST. Times are microseconds since 1970.
 */
public final class CuratorHolders {
    /** Orders contenders by their sequence numbers alone, so that those of kazoo count too. */
    private static final StandardLockInternalsDriver BY_SEQUENCE = new StandardLockInternalsDriver() {
        @Override
        public String fixForSorting(String node, String lockName) {
            return node.substring(node.length() - 10);
        }
    };

    private final String name;
    private final CuratorFramework client;
    private boolean isConnected;
    private volatile boolean holds;

    public static void main(String[] arguments) throws Exception {
        for (int number = 1; number <= 2; number++) {
            CuratorHolders holder = new CuratorHolders("curator-" + number, arguments[0], Integer.parseInt(arguments[2]));
            new Thread(() -> holder.run(arguments[1], new File(arguments[3]))).start();
        }
        // Ends with the process that has started it.
        System.in.read();
        System.exit(0);
    }

    private CuratorHolders(String name, String servers, int timeoutMs) {
        this.name = name;
        client = CuratorFrameworkFactory.newClient(servers, timeoutMs, timeoutMs, new RetryForever(100));
        client.getConnectionStateListenable().addListener((unused, state) -> onState(state));
    }

    private void run(String path, File keepFile) {
        client.start();
        while (true) {
            try {
                takeTurn(path, keepFile);
            } catch (Exception error) {
                System.err.println(name + " " + error);
            }
        }
    }

    private void takeTurn(String path, File keepFile) throws Exception {
        client.blockUntilConnected();
        long session = session();
        InterProcessMutex mutex = new InterProcessMutex(client, path, BY_SEQUENCE);
        mutex.acquire();
        try {
            // After LOST, acquire() goes on in a new session, and can succeed with the znode of the old one.
            if (session() == session) begin(session);
            Thread.sleep(200);
            while (holds && keepFile.exists()) Thread.sleep(50);
        } finally {
            end("RELEASED");
            mutex.release();
        }
    }

    private long session() throws Exception {
        return client.getZookeeperClient().getZooKeeper().getSessionId();
    }

    private synchronized void onState(ConnectionState state) {
        isConnected = state.isConnected();
        if (!isConnected) end(state.name());
    }

    private synchronized void begin(long session) {
        holds = isConnected;
        if (holds) say("holds 0x" + Long.toHexString(session));
    }

    private synchronized void end(String reason) {
        if (holds) say("ends " + reason);
        holds = false;
    }

    private void say(String text) {
        System.out.println("lock " + ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + " " + name + " " + text);
    }
}

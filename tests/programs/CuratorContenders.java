import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.RetryNTimes;

/**
 * Named clients that compete for Curator's locks. Usage: CuratorContenders host:port
 *
 * <p>"take path name recipe" starts to acquire and prints the session id, "release path name" starts to release, and
 * "holders path" prints the clients to which Curator has granted the lock.
 */
public final class CuratorContenders {
    private static final Map<String, CuratorFramework> CLIENTS = new HashMap<>();
    private static final Map<String, CountDownLatch> RELEASES = new HashMap<>();
    private static final Set<String> HELD = new ConcurrentSkipListSet<>();

    public static void main(String[] arguments) throws Exception {
        System.out.println("ready");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = line.split(" ");
            String prefix = words[1] + " ";
            if (words[0].equals("take")) {
                System.out.println(take(arguments[0], words[1], words[2], words[3]));
            } else if (words[0].equals("release")) {
                RELEASES.get(prefix + words[2]).countDown();
                System.out.println("done");
            } else {
                System.out.println(HELD.stream().filter(key -> key.startsWith(prefix))
                    .map(key -> key.substring(prefix.length())).collect(Collectors.joining()));
            }
        }
        System.exit(0);
    }

    private static String take(String servers, String path, String name, String recipe) throws Exception {
        CuratorFramework client = CLIENTS.computeIfAbsent(name, unused -> {
            CuratorFramework made = CuratorFrameworkFactory.newClient(servers, 40_000, 30_000, new RetryNTimes(5, 100));
            made.start();
            return made;
        });
        client.blockUntilConnected();
        String key = path + " " + name;
        CountDownLatch release = new CountDownLatch(1);
        RELEASES.put(key, release);
        new Thread(() -> {
            try (AutoCloseable lock = acquire(client, path, name, recipe)) {
                HELD.add(key);
                release.await();
                HELD.remove(key);
            } catch (Exception error) {
                error.printStackTrace();
                System.exit(1);
            }
        }).start();
        return "0x" + Long.toHexString(client.getZookeeperClient().getZooKeeper().getSessionId());
    }

    private static AutoCloseable acquire(CuratorFramework client, String path, String name, String recipe) throws Exception {
        switch (recipe) {
            case "mutex":
                return acquire(new InterProcessMutex(client, path));
            case "read":
                return acquire(new InterProcessReadWriteLock(client, path).readLock());
            case "write":
                return acquire(new InterProcessReadWriteLock(client, path).writeLock());
            case "single-lease":
                return acquire(new InterProcessSemaphoreMutex(client, path));
            case "lease":
                return new InterProcessSemaphoreV2(client, path, 2).acquire();
            case "latch":
                LeaderLatch latch = new LeaderLatch(client, path, name);
                latch.start();
                latch.await();
                return latch;
            case "election":
                return lead(client, path);
            default:
                throw new IllegalArgumentException(recipe);
        }
    }

    private static AutoCloseable acquire(InterProcessLock lock) throws Exception {
        lock.acquire();
        return lock::release;
    }

    private static AutoCloseable lead(CuratorFramework client, String path) throws Exception {
        CountDownLatch leads = new CountDownLatch(1);
        CountDownLatch resigns = new CountDownLatch(1);
        new LeaderSelector(client, path, new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework leader) throws Exception {
                leads.countDown();
                resigns.await();
            }
        }).start();
        leads.await();
        return resigns::countDown;
    }
}

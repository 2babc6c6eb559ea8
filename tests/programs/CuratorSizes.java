import java.util.*;
import java.util.concurrent.*;
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.cache.*;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.queue.*;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.*;
import org.apache.curator.x.discovery.details.ServiceCacheListener;
import org.apache.curator.x.discovery.strategies.RoundRobinStrategy;

/**
 * Curator's side of bench/recipes/sized-client.mjs. Reads a step per line, and prints a number when the step is done.
 * Usage: CuratorSizes host:port sessionTimeoutMs
 */
public class CuratorSizes {
    private record Started(Callable<?> change, AutoCloseable stop) {}

    public static void main(String[] arguments) throws Exception {
        var client = CuratorFrameworkFactory.builder().connectString(arguments[0])
            .sessionTimeoutMs(Integer.parseInt(arguments[1])).ensembleTracker(false).retryPolicy(new RetryOneTime(100)).build();
        client.start();
        client.blockUntilConnected();
        Started started = null;
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            String[] words = input.nextLine().split("\t");
            long result = 0;
            switch (words[0]) {
                case "start" -> started = start(client, words[1], words[2], Integer.parseInt(words[3]));
                case "change" -> started.change().call();
                case "stop" -> {
                    started.stop().close();
                    started = null;
                }
                case "time" -> result = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1000;
                default -> {
                    System.gc();
                    result = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
                }
            }
            System.out.println(result);
        }
        System.exit(0);
    }

    private static Started start(CuratorFramework client, String recipe, String path, int size) throws Exception {
        var seen = new Semaphore(0);
        switch (recipe) {
            case "ChildrenCache" -> {
                var cache = CuratorCache.build(client, path);
                cache.listenable().addListener(CuratorCacheListener.builder().forCreates(node -> seen.release()).build());
                cache.start();
                seen.acquire(size + 1);
                return new Started(() -> acquire(seen, 1), cache);
            }
            case "GroupMember" -> {
                var member = new GroupMember(client, path, "measured");
                // It has no listener of its own, and polling would count as its work.
                var field = GroupMember.class.getDeclaredField("cache");
                field.setAccessible(true);
                ((CuratorCache) field.get(member)).listenable().addListener(CuratorCacheListener.builder().forCreates(node -> seen.release()).build());
                member.start();
                seen.acquire(size + 2);
                return new Started(() -> {
                    seen.acquire();
                    return member.getCurrentMembers();
                }, member);
            }
            case "ServiceProvider" -> {
                var discovery = ServiceDiscoveryBuilder.builder(Void.class).client(client).basePath("/").build();
                var cache = discovery.serviceCacheBuilder().name(path.substring(1)).build();
                var strategy = new RoundRobinStrategy<Void>();
                cache.start();
                cache.addListener(new ServiceCacheListener() {
                    public void cacheChanged() { seen.release(); }
                    public void stateChanged(CuratorFramework unused, ConnectionState state) {}
                });
                return new Started(() -> {
                    seen.acquire();
                    return strategy.getInstance(cache);
                }, cache);
            }
            case "PriorityQueue" -> {
                // The consumer holds each item until the next one has been put.
                var next = new Semaphore(0);
                var items = new Items(seen, next);
                var queue = QueueBuilder.builder(client, items, items, path).buildPriorityQueue(0);
                queue.start();
                seen.acquire();
                return new Started(() -> {
                    next.release();
                    return acquire(seen, 1);
                }, queue);
            }
            default -> {
                for (int index = 0; index < size; index++) new Thread(() -> takeTurn(client, path, seen)).start();
                return new Started(() -> acquire(seen, size), () -> {});
            }
        }
    }

    private static Object acquire(Semaphore semaphore, int count) throws InterruptedException {
        semaphore.acquire(count);
        return null;
    }

    private static void takeTurn(CuratorFramework client, String path, Semaphore done) {
        try {
            var mutex = new InterProcessMutex(client, path);
            mutex.acquire();
            mutex.release();
            done.release();
        } catch (Throwable error) {
            error.printStackTrace();
            System.exit(1);
        }
    }

    private record Items(Semaphore taken, Semaphore next) implements QueueSerializer<byte[]>, QueueConsumer<byte[]> {
        public byte[] serialize(byte[] item) { return item; }
        public byte[] deserialize(byte[] bytes) { return bytes; }
        public void stateChanged(CuratorFramework client, ConnectionState state) {}

        public void consumeMessage(byte[] item) {
            taken.release();
            try {
                next.acquire();
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

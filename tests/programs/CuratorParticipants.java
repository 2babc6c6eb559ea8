import java.util.*;
import java.util.concurrent.*;
import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.*;
import org.apache.curator.framework.recipes.cache.*;
import org.apache.curator.framework.recipes.leader.*;
import org.apache.curator.framework.recipes.locks.*;
import org.apache.curator.framework.recipes.nodes.*;
import org.apache.curator.framework.recipes.queue.*;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.BoundedExponentialBackoffRetry;
import org.apache.curator.x.discovery.*;
import org.apache.zookeeper.CreateMode;

/**
 * Curator's side of bench/recipes/participants.mjs. Reads a step per line, and prints the line when the step is done.
 * Usage: CuratorParticipants host:port sessionTimeoutMs
 */
@SuppressWarnings("deprecation")
public record CuratorParticipants(CuratorFramework client, int index, String recipe, String path, int count) {
    private static final RetryPolicy RETRY = new BoundedExponentialBackoffRetry(10, 5000, 29);
    private static final ExecutorService THREADS = Executors.newCachedThreadPool();
    private static final Map<Integer, AutoCloseable> ENTERED = new ConcurrentHashMap<>();
    private static final byte[] ITEM = new byte[4];

    private interface Action<T> {
        void run(T recipe) throws Exception;
    }

    public static void main(String[] arguments) {
        var builder = CuratorFrameworkFactory.builder().connectString(arguments[0])
            .sessionTimeoutMs(Integer.parseInt(arguments[1])).ensembleTracker(false).retryPolicy(RETRY);
        Map<Integer, CuratorFramework> clients = new HashMap<>();
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            String line = input.nextLine();
            String[] words = line.split("\t");
            int index = Integer.parseInt(words[1]);
            if (!clients.containsKey(index)) clients.computeIfAbsent(index, unused -> builder.build()).start();
            var one = new CuratorParticipants(clients.get(index), index, words[2], words[3], Integer.parseInt(words[4]));
            THREADS.execute(() -> {
                try {
                    one.take(words[0]);
                    System.out.println(line);
                } catch (Throwable error) {
                    error.printStackTrace();
                    System.exit(1);
                }
            });
        }
        System.exit(0);
    }

    private void take(String step) throws Exception {
        switch (step) {
            case "connect" -> client.blockUntilConnected();
            case "enter" -> ENTERED.put(index, enter());
            case "write" -> write();
            case "leave" -> ENTERED.remove(index).close();
            default -> throw new IllegalArgumentException("Unknown step " + step);
        }
    }

    private AutoCloseable enter() throws Exception {
        return switch (recipe) {
            case "Mutex", "ReentrantMutex" -> hold(new InterProcessMutex(client, path));
            case "ReadWriteLock" -> {
                var lock = new InterProcessReadWriteLock(client, path);
                yield hold(index % 2 == 0 ? lock.writeLock() : lock.readLock());
            }
            case "MultiLock" -> hold(new InterProcessMultiLock(client, List.of(path + "/a", path + "/b")));
            case "Semaphore" -> new InterProcessSemaphoreV2(client, path, 1).acquire();
            case "LeaderLatch" -> after(new LeaderLatch(client, path), LeaderLatch::start, LeaderLatch::await);
            case "LeaderSelector" -> lead();
            case "Barrier" -> {
                var barrier = new DistributedBarrier(client, path + "/barrier");
                if (index == 0) barrier.setBarrier();
                else barrier.waitOnBarrier();
                yield index == 0 ? barrier::removeBarrier : () -> {};
            }
            case "DoubleBarrier" -> after(new DistributedDoubleBarrier(client, path, count), DistributedDoubleBarrier::enter)::leave;
            case "AtomicLong" -> add(1);
            case "AtomicLong, one object" -> add(count);
            case "PersistentNode" -> after(new PersistentNode(client, CreateMode.EPHEMERAL, false, path + "/" + index, ITEM),
                PersistentNode::start, node -> node.waitForInitialCreate(1, TimeUnit.HOURS));
            case "GroupMember" -> after(new GroupMember(client, path, "" + index), GroupMember::start);
            case "ServiceRegistration" -> {
                // Like Meerkat's registration, it watches its znode.
                var instance = ServiceInstance.<Void>builder().name(path.substring(1)).build();
                yield after(discovery().watchInstances(true).thisInstance(instance).build(), ServiceDiscovery::start);
            }
            case "ServiceProvider" ->
                after(discovery().build().serviceProviderBuilder().serviceName(path.substring(1)).build(), ServiceProvider::start);
            case "NodeCache" -> after(CuratorCache.build(client, path, CuratorCache.Options.SINGLE_NODE_CACHE), CuratorCache::start);
            case "ChildrenCache" -> after(new PathChildrenCache(client, path, true), PathChildrenCache::start);
            case "TreeCache" -> after(CuratorCache.build(client, path), CuratorCache::start);
            case "SharedCount" -> after(new SharedCount(client, path + "/n", 0), SharedCount::start);
            case "SimpleQueue" -> {
                var queue = new SimpleDistributedQueue(client, path);
                Future<?> consumer = THREADS.submit(() -> {
                    for (;;) queue.take();
                });
                yield () -> consumer.cancel(true);
            }
            default -> queue(new Items());
        };
    }

    private void write() throws Exception {
        switch (recipe) {
            case "NodeCache" -> client.setData().forPath(path, ITEM);
            case "SharedCount" -> client.setData().forPath(path + "/n", ITEM);
            case "SimpleQueue" -> new SimpleDistributedQueue(client, path).offer(ITEM);
            default -> {
                try (QueueBase<byte[]> queue = queue(null)) {
                    if (queue instanceof DistributedQueue<byte[]> plain) plain.put(ITEM);
                    if (queue instanceof DistributedPriorityQueue<byte[]> ranked) ranked.put(ITEM, 1);
                    if (queue instanceof DistributedDelayQueue<byte[]> delayed) delayed.put(ITEM, System.currentTimeMillis());
                }
            }
        }
    }

    @SafeVarargs
    private static <T> T after(T recipe, Action<T>... actions) throws Exception {
        for (Action<T> action : actions) action.run(recipe);
        return recipe;
    }

    /** A lock belongs to the thread that has acquired it. */
    private static AutoCloseable hold(InterProcessLock lock) throws Exception {
        ExecutorService owner = Executors.newSingleThreadExecutor();
        owner.submit(() -> after(lock, InterProcessLock::acquire)).get();
        return () -> {
            owner.submit(() -> after(lock, InterProcessLock::release)).get();
            owner.shutdown();
        };
    }

    private AutoCloseable lead() throws Exception {
        var elected = new CountDownLatch(1);
        var resigned = new CountDownLatch(1);
        new LeaderSelector(client, path, THREADS, new LeaderSelectorListenerAdapter() {
            public void takeLeadership(CuratorFramework unused) throws Exception {
                elected.countDown();
                resigned.await();
            }
        }).start();
        elected.await();
        return resigned::countDown;
    }

    private AutoCloseable add(int calls) throws Exception {
        var counter = new DistributedAtomicLong(client, path + "/n", RETRY);
        Callable<Boolean> add = () -> counter.increment().succeeded();
        for (Future<Boolean> added : THREADS.invokeAll(Collections.nCopies(calls, add))) {
            if (!added.get()) throw new IllegalStateException("An addition has used up its attempts");
        }
        return () -> {};
    }

    private ServiceDiscoveryBuilder<Void> discovery() {
        return ServiceDiscoveryBuilder.builder(Void.class).client(client).basePath("/");
    }

    private QueueBase<byte[]> queue(Items consumer) throws Exception {
        var builder = QueueBuilder.builder(client, consumer, new Items(), path).putInBackground(false);
        QueueBase<byte[]> queue = switch (recipe) {
            case "WorkQueue" -> builder.lockPath(path + "-locks").buildQueue();
            case "PriorityQueue" -> builder.buildPriorityQueue(0);
            case "DelayQueue" -> builder.buildDelayQueue();
            default -> throw new IllegalArgumentException("Unknown recipe " + recipe);
        };
        return after(queue, QueueBase::start);
    }

    private static final class Items implements QueueSerializer<byte[]>, QueueConsumer<byte[]> {
        public byte[] serialize(byte[] item) { return item; }
        public byte[] deserialize(byte[] bytes) { return bytes; }
        public void consumeMessage(byte[] item) {}
        public void stateChanged(CuratorFramework client, ConnectionState state) {}
    }
}

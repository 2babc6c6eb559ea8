import org.apache.zookeeper.server.quorum.CommitProcessor;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Runs ZooKeeper's server, and wakes its CommitProcessor ten times a second.
 *
 * That thread can miss a notification, and then sleeps with a request or a commit in its queue until the next one arrives
 * (ZOOKEEPER-4537, fixed in 3.8.1). Tests without pings would wait until their sessions expire. Java permits a thread to
 * wake without a reason, so the server does nothing here that it could not do by itself.
 */
public class WakefulServer {
  public static void main(String[] args) {
    Thread waker = new Thread(WakefulServer::wakeCommitProcessors, "waker");
    waker.setDaemon(true);
    waker.start();
    QuorumPeerMain.main(args);
  }

  private static void wakeCommitProcessors() {
    try {
      while (true) {
        Thread.sleep(100);
        // Each role of a member has a new processor, which is a thread and waits on itself.
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        Thread.enumerate(threads);
        for (Thread thread : threads) {
          if (thread instanceof CommitProcessor) {
            synchronized (thread) {
              thread.notifyAll();
            }
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.zookeeper.common.ClientNettyX509Util;
import org.apache.zookeeper.common.QuorumX509Util;
import org.apache.zookeeper.common.ZKConfig;

/**
 * Makes TLS handshakes on loopback with the contexts of ZooKeeper's client, server and members. A line of stdin has
 * "client HOST PORT", "server" or "member", and settings after tabs. The last two first print the port on which they
 * listen. Each prints "accepted" when a byte of the peer has arrived, or else the exception.
 */
public final class TlsVerifier {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final EventLoopGroup GROUP = new NioEventLoopGroup(1);

  public static void main(String[] args) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] fields = line.split("\t");
      String[] command = fields[0].split(" ");
      String prefix = command[0].equals("member") ? "zookeeper.ssl.quorum." : "zookeeper.ssl.";
      ZKConfig config = new ZKConfig();
      for (int i = 1; i < fields.length; i++) {
        String[] setting = fields[i].split("=", 2);
        config.setProperty((setting[0].equals("fips-mode") ? "zookeeper." : prefix) + setting[0], setting[1]);
      }
      try {
        if (command[0].equals("client")) client(config, command[1], Integer.parseInt(command[2]));
        else if (command[0].equals("server")) server(config);
        else member(config);
        System.out.println("accepted");
      } catch (Exception e) {
        System.out.println(e.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  private static void client(ZKConfig config, String host, int port) throws Exception {
    SslContext context = new ClientNettyX509Util().createNettySslContextForClient(config);
    Pipeline pipeline = new Pipeline(channel -> context.newHandler(channel.alloc(), host, port));
    Bootstrap bootstrap = new Bootstrap().group(GROUP).channel(NioSocketChannel.class).handler(pipeline);
    pipeline.await(bootstrap.connect(LOOPBACK, port).sync().channel());
  }

  private static void server(ZKConfig config) throws Exception {
    SslContext context = new ClientNettyX509Util().createNettySslContextForServer(config);
    Pipeline pipeline = new Pipeline(channel -> context.newHandler(channel.alloc()));
    ServerBootstrap bootstrap = new ServerBootstrap().group(GROUP).channel(NioServerSocketChannel.class);
    Channel listener = bootstrap.childHandler(pipeline).bind(LOOPBACK, 0).sync().channel();
    System.out.println(((InetSocketAddress) listener.localAddress()).getPort());
    pipeline.await(listener);
  }

  private static void member(ZKConfig config) throws Exception {
    try (ServerSocket listener = new QuorumX509Util().createSSLContextAndOptions(config).createSSLServerSocket()) {
      listener.bind(new InetSocketAddress(LOOPBACK, 0));
      System.out.println(listener.getLocalPort());
      try (Socket socket = listener.accept()) {
        if (socket.getInputStream().read() < 0) throw new EOFException();
      }
    }
  }

  /** Waits for the first byte through TLS. */
  private static final class Pipeline extends ChannelInitializer<Channel> {
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private final Function<Channel, SslHandler> tls;

    Pipeline(Function<Channel, SslHandler> tls) {
      this.tls = tls;
    }

    void await(Channel channel) throws Exception {
      try {
        result.get();
      } finally {
        channel.close();
      }
    }

    @Override
    protected void initChannel(Channel channel) {
      channel.closeFuture().addListener(closed -> result.completeExceptionally(new EOFException()));
      SslHandler handler = tls.apply(channel);
      handler.setHandshakeTimeoutMillis(0);
      handler.handshakeFuture().addListener(done -> {
        if (!done.isSuccess()) result.completeExceptionally(done.cause());
      });
      channel.pipeline().addLast(handler, new SimpleChannelInboundHandler<Object>() {
        @Override
        protected void channelRead0(ChannelHandlerContext context, Object bytes) {
          result.complete(null);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
          result.completeExceptionally(cause);
        }
      });
    }
  }
}

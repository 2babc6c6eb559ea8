package demo;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;

/**
 * Uses the service with both kinds of discovery: by interface, and by application, which needs the metadata centre.
 * It answers each line of stdin with a word for each kind: "call" with the reply, "providers" with the known ports.
 */
public final class Consumer {
    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        List<ReferenceConfig<Greeter>> references = List.of(reference("FORCE_INTERFACE"), reference("FORCE_APPLICATION"));
        references.forEach(DubboBootstrap.getInstance()::reference);
        DubboBootstrap.getInstance().start();
        answers.println("ready");
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            boolean isCall = line.equals("call");
            try {
                answers.println(references.stream()
                    .map(reference -> isCall ? reference.get().greet() : providers(reference))
                    .collect(Collectors.joining(" ")));
            } catch (RuntimeException error) {
                error.printStackTrace();
                answers.println("error " + error);
            }
        }
        System.exit(0);
    }

    private static ReferenceConfig<Greeter> reference(String discovery) {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setId(discovery);
        reference.setInterface(Greeter.class);
        reference.setLoadbalance("roundrobin");
        // A call to a killed provider can take this long, before Dubbo repeats it with another.
        reference.setTimeout(15_000);
        reference.setParameters(new HashMap<>(Map.of("migration.step", discovery)));
        return reference;
    }

    private static String providers(ReferenceConfig<Greeter> reference) {
        return ((ClusterInvoker<?>) reference.getInvoker()).getDirectory().getAllInvokers().stream()
            .map(invoker -> String.valueOf(invoker.getUrl().getPort())).sorted().collect(Collectors.joining(","));
    }
}

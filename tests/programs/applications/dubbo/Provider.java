package demo;

import org.apache.dubbo.common.config.ConfigurationUtils;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.qos.command.impl.Offline;
import org.apache.dubbo.rpc.model.ApplicationModel;
import sun.misc.Signal;

/** Provides the service. On SIGHUP it leaves the registry, but still answers calls. */
public final class Provider {
    public static void main(String[] arguments) {
        DubboBootstrap bootstrap = DubboBootstrap.getInstance();
        ApplicationModel application = bootstrap.getApplicationModel();
        String port = System.getProperty("dubbo.protocol.port");
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setRef(() -> ConfigurationUtils.getProperty(application, "greeting") + "@" + port);
        Signal.handle(new Signal("HUP"), signal -> new Offline(application.getFrameworkModel()).offline(".*"));
        bootstrap.service(service).start();
        System.out.println("The provider serves");
        bootstrap.await();
    }
}

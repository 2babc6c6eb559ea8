import java.util.Properties;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;

/** Runs Solr in Jetty on 127.0.0.1. Arguments: the folder with solr.xml, the port, and the ensemble. */
public class SolrNode {
  public static void main(String[] args) {
    Properties properties = new Properties();
    properties.setProperty("zkHost", args[2]);
    JettyConfig jetty = JettyConfig.builder().setPort(Integer.parseInt(args[1])).setContext("/solr").build();
    try {
      new JettySolrRunner(args[0], properties, jetty).start();
    } catch (Exception error) {
      // Jetty's threads would keep the process alive.
      error.printStackTrace();
      System.exit(1);
    }
    System.out.println("ready");
  }
}

package demo;

/** The service of the providers. */
public interface Greeter {
    /** Returns the greeting from the configuration centre and the provider's port, as greeting@port. */
    String greet();
}

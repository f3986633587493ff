/** The Java client for Balsa. The libraries bundled in its jar are part of the module and are not exported. */
@SuppressWarnings("module") // The starter and the JUnit support are built later.
module io.balsa.client {
    requires java.logging;
    requires jdk.unsupported;
    requires static jdk.jfr;

    exports io.balsa.client;
    exports io.balsa.client.internal.support to
            io.balsa.junit,
            io.balsa.spring;
}

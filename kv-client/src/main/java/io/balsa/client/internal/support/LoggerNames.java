package io.balsa.client.internal.support;

/** The names of the client's loggers. Applications configure them, so they are those of public classes. */
public final class LoggerNames {
    public static final String CLIENT = "io.balsa.client.BalsaClient";
    public static final String ELECTION = "io.balsa.client.LeaderElection";
    public static final String LOSS = "io.balsa.client.LeaseLoss";
    public static final String PARTITIONS = "io.balsa.client.PartitionWorker";
    public static final String REGISTRATION = "io.balsa.client.Registration";

    private LoggerNames() {}
}

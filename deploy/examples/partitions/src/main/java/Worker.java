import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.PartitionWorker;

/** Processes a share of the partitions, which changes as workers join and leave. See docs/using/partitions.md. */
final class Worker {
    /** Your work. */
    interface Processor {
        void process(int partition, long offset) throws Exception;
    }

    private Worker() {}

    static void start(BalsaClient client, String name, Processor processor) {
        PartitionWorker worker = client.partitions("orders", 6).join(name, partition -> {
            String key = "progress/" + partition.number();
            long offset = client.get(key).map(saved -> Long.parseLong(saved.valueText())).orElse(0L);
            while (partition.isAlive()) {
                processor.process(partition.number(), offset++);
                client.put(key, Long.toString(offset), CallOption.fence(partition));
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(worker::close));
    }
}

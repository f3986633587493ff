package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Slowly consumes a listing or a scan of several pages, whose values name their cluster. */
record ListWorkload(World world) implements Workload {
    @Override
    public void step(BalsaClient client, Random random) throws InterruptedException {
        List<String> clusters = new ArrayList<>();
        ListQuery query = ListQuery.prefix(Clusters.PAGES).withPageSize(3);
        Iterator<KeyValue> items = (random.nextBoolean() ? client.list(query) : client.scan(query)).iterator();
        while (items.hasNext()) {
            clusters.add(items.next().valueText());
            world.check(Set.copyOf(clusters).size() == 1, Property.ONE_OPERATION_ONE_CLUSTER, Set.copyOf(clusters));
            world.time.pause(random.nextInt(500));
        }
        world.check(
                clusters.size() == Clusters.PAGE_KEYS, Property.TRUE_OUTCOMES, "listed " + clusters.size() + " keys");
    }
}

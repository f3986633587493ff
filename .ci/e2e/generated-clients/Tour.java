import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.AccessApi;
import org.openapitools.client.api.ClusterApi;
import org.openapitools.client.api.KeysApi;
import org.openapitools.client.api.LeasesApi;
import org.openapitools.client.api.LocksApi;
import org.openapitools.client.api.OperationApi;
import org.openapitools.client.model.AcquireLockRequest;
import org.openapitools.client.model.Batch;
import org.openapitools.client.model.BatchGet;
import org.openapitools.client.model.BatchOperationsInner;
import org.openapitools.client.model.Grant;
import org.openapitools.client.model.KeyValue;
import org.openapitools.client.model.Listing;
import org.openapitools.client.model.RoleDraft;
import org.openapitools.client.model.Txn;
import org.openapitools.client.model.TxnCondition;
import org.openapitools.client.model.TxnKey;
import org.openapitools.client.model.TxnOperation;
import org.openapitools.client.model.TxnOperationDelete;
import org.openapitools.client.model.TxnOperationIncr;
import org.openapitools.client.model.TxnOperationList;
import org.openapitools.client.model.TxnOperationPut;
import org.openapitools.client.model.TxnResult;
import org.openapitools.client.model.WatchAnswer;

/** Uses a generated Java client. Usage: {@code Tour URL TOKEN FIRST_REVISION} */
public final class Tour {
    private static final String KEY = "java/a b";

    private final ApiClient client = new ApiClient().addDefaultHeader("Raft-Forward", "true");
    private final KeysApi keys = new KeysApi(client);

    public static void main(String[] arguments) throws Exception {
        Tour tour = new Tour();
        tour.client.setBasePath(arguments[0]);
        expectStatus(401, () -> tour.get(KEY));
        tour.client.setBearerToken(arguments[1]);
        tour.transact(tour.putGetAndList(Long.parseLong(arguments[2])));
        tour.lock();
        tour.administer();
    }

    private long putGetAndList(long firstRevision) throws Exception {
        long revision = put(KEY, "Zoë".getBytes(StandardCharsets.UTF_8), null);
        expect(revision >= firstRevision, true);
        expect(get(KEY).getValue(), "Zoë");
        expect(get(KEY).getModRevision(), revision);
        expect(put("java/binary", new byte[] {-1, 0}, null), revision + 1);
        expect(get("java/binary").getValue(), "/wA=");
        expectStatus(404, () -> get("java/missing"));

        Listing page = list(null, null);
        expect(page.getItems().get(0).getValue(), "Zoë");
        expect(list(page.getCursor(), "true").getItems().get(0).getKey(), "java/binary");
        WatchAnswer changes = keys.watch(List.of("java/"), null, null, null, revision, null, null, "30s", null, null, null, null);
        expect(changes.getEvents().get(0).getValue(), "Zoë");
        return revision;
    }

    private void transact(long revision) throws ApiException {
        Txn txn = new Txn()
                .addIfItem(new TxnCondition().key(KEY).modRevision(revision))
                .addIfItem(new TxnCondition().key("java/n").exists(false))
                .then(List.of(
                        new TxnOperation().put(new TxnOperationPut().key(KEY).value("new")),
                        new TxnOperation().get(new TxnKey().key(KEY)),
                        new TxnOperation().get(new TxnKey().key("java/missing")),
                        new TxnOperation().incr(new TxnOperationIncr().key("java/n").by(revision)),
                        new TxnOperation().delete(new TxnOperationDelete().prefix("java/bin")),
                        new TxnOperation()._list(new TxnOperationList().prefix("java/"))));
        List<TxnResult> results = keys.txn(txn, null, null, null, null, null, null, null, null).getResults();
        expect(results.get(0).getVersion(), 2L);
        expect(results.get(1).getValue(), "new");
        expect(results.get(2), null);
        expect(results.get(3).getValue(), revision);
        expect(results.get(4).getDeleted(), 1L);
        expect(results.get(5).getItems().size(), 2);
        expect(keys.txn(txn, null, null, null, null, null, null, null, null).getSucceeded(), false);

        BatchGet get = new BatchGet().op(BatchGet.OpEnum.GET).key(KEY);
        Batch batch = new Batch().addOperationsItem(new BatchOperationsInner(get));
        expect(keys.batch(batch, null, null, null, null, null).getResults().get(0).getValue(), "new");
    }

    private void lock() throws Exception {
        LocksApi locks = new LocksApi(client);
        AcquireLockRequest request = new AcquireLockRequest().ttl("10m").value("me");
        long fence = locks.acquireLock("java", request, null, null, null, null, null, null, null).getFence();
        expectStatus(409, () -> locks.acquireLock("java", request, null, null, null, null, null, null, null));
        long waiter = locks.acquireLock("java", request, null, "true", null, null, null, null, null).getLease();
        expect(new LeasesApi(client).keepLeaseAlive(fence, null, null, null, null, null, null).getLease(), fence);
        put("java/fenced", new byte[1], "java=" + fence);
        locks.releaseLock("java", fence, null, null, null, null, null);
        expect(locks.getLock("java", null, null, null, null, null, null, null, null).getFence(), waiter);
        expectStatus(409, () -> put("java/fenced", new byte[1], "java=" + fence));
    }

    private void administer() throws ApiException {
        RoleDraft draft = new RoleDraft().addGrantsItem(new Grant().prefix("java/").addRightsItem(Grant.RightsEnum.READ));
        expect(new AccessApi(client).putRole("java", draft, null, null, null).getGrants(), draft.getGrants());
        expect(new ClusterApi(client).cluster().getLeader(), "n1");
        expect(new OperationApi(client).status(null, null).getLeader(), "n1");
    }

    private long put(String key, byte[] value, String fence) throws ApiException {
        return keys.putKey(key, "true", null, null, null, null, null, null, null, null, null, fence, null, null, null, value).getModRevision();
    }

    private KeyValue get(String key) throws ApiException {
        return keys.getKey(key, null, null, null, null, null, null, null);
    }

    private Listing list(String cursor, String keysOnly) throws ApiException {
        return keys.callList(
                null, "java/", null, null, 1, cursor, keysOnly, null, null, null, null, null, null, null, null, null, null, null);
    }

    private static void expect(Object actual, Object expected) {
        if (!Objects.equals(actual, expected)) {
            throw new AssertionError("expected " + expected + ", got " + actual);
        }
    }

    private static void expectStatus(int status, Callable<?> call) throws Exception {
        try {
            throw new AssertionError("expected status " + status + ", got " + call.call());
        } catch (ApiException failure) {
            expect(failure.getCode(), status);
        }
    }
}

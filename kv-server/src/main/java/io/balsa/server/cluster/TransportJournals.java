package io.balsa.server.cluster;

import io.balsa.peer.transport.TcpTransport;
import io.balsa.port.http.cluster.ElectionJournals;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.ElectionCodec;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.report.elections.JournalQuery;
import java.util.List;
import java.util.function.Consumer;

/** Exchanges election journals with peers over the Raft transport. */
public final class TransportJournals implements ElectionJournals {
    private static final int TIMEOUT_MILLIS = 1_000;

    private final ElectionJournal journal;
    private final TcpTransport transport;

    public TransportJournals(ElectionJournal journal, TcpTransport transport) {
        this.journal = journal;
        this.transport = transport;
    }

    /** Returns the encoded response to a peer's {@link #queryPeer}. */
    public static byte[] handleRequest(ElectionJournal journal, byte[] request) {
        return ElectionCodec.encode(JournalQuery.decode(request).select(journal.elections()));
    }

    @Override
    public List<Election> localElections() {
        return journal.elections();
    }

    @Override
    public long transferTerm() {
        return journal.transferTerm();
    }

    @Override
    public void queryPeer(NodeId peer, JournalQuery request, Consumer<Result> reply) {
        transport
                .sendRequest(peer, request.encode(), TIMEOUT_MILLIS)
                .<Result>map(bytes -> new Result.Known(ElectionCodec.decode(bytes)))
                .otherwise(failure -> new Result.Unreachable(String.valueOf(failure.getMessage())))
                .onSuccess(reply::accept);
    }
}

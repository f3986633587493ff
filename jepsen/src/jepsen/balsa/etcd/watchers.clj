(ns jepsen.balsa.etcd.watchers
  "The jetcd watch workload. Each client writes keys, and watches all of the workload's keys for the whole run. The client
  relies on jetcd to resume a broken watch. A :poll operation returns the entries that the watch's listener has received
  since the previous poll:

    [:event revision value], [:created revision] for each new stream, [:error reason], and [:ended]."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.etcd.jetcd :as jetcd]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.random :as random])
  (:import (io.etcd.jetcd Client KeyValue Watch$Listener)
           (io.etcd.jetcd.kv PutResponse)
           (io.etcd.jetcd.options WatchOption)
           (io.etcd.jetcd.watch WatchEvent WatchResponse)
           (java.lang AutoCloseable)))

(def ^:private catch-up-ms-max
  "How long to wait for a watch to deliver a write. After a long outage, gRPC waits up to two minutes between connection
  attempts."
  150000)

(defn- entries
  "Converts a watch response to entries for the watcher's log."
  [^WatchResponse response]
  (if (.isCreatedNotify response)
    [[:created (.getRevision (.getHeader response))]]
    (for [^KeyValue item (map WatchEvent/.getKeyValue (.getEvents response))]
      [:event (.getModRevision item) (jetcd/->text (.getValue item))])))

(defn- watch!
  "Watches the workload's keys from the first revision on, and appends everything that the listener receives to the atom
  `log`."
  [^Client client log]
  (.watch (.getWatchClient client)
          (jetcd/->bytes "w/")
          (-> (WatchOption/builder) (.isPrefix true) (.withRevision 1) (.withCreateNotify true) .build)
          (reify Watch$Listener
            (onNext [_ response] (swap! log into (entries response)))
            (onError [_ failure] (swap! log conj [:error (jetcd/error failure)]))
            (onCompleted [_] (swap! log conj [:ended])))))

(defn- put
  "Picks one of the workload's keys at random, and returns a function for jetcd/call!. The function takes a jetcd client, and
  writes this value to that key."
  [value]
  (let [k (jetcd/->bytes (str "w/" (random/below 5)))]
    #(.put (.getKVClient ^Client %) k (jetcd/->bytes value))))

(defn- revision
  "Returns the revision of a write."
  [^PutResponse response]
  (.getRevision (.getHeader response)))

(defn- catch-up!
  "Writes a key, and waits until the watcher's log has an event at or after the write's revision. The wait ends early if the
  watch ends or catch-up-ms-max elapses. Returns the write's revision."
  [servers log]
  (let [wanted (revision (:result (jetcd/persist! servers #{} (put "marker"))))
        end (+ (System/currentTimeMillis) catch-up-ms-max)
        done? (fn [[kind at]] (or (= :ended kind) (and (= :event kind) (<= wanted at))))]
    (while (and (not-any? done? (rseq @log)) (< (System/currentTimeMillis) end))
      (Thread/sleep 100))
    wanted))

(defrecord Watcher [ids id servers watching log polled]
  client/Client
  (open! [this test node]
    (let [servers (jetcd/servers test node)
          watching (jetcd/default-client test)
          log (atom [])]
      ;; Waits for a working cluster and for the watch's first event, so that the watch is established before any fault.
      (db/await-service test)
      (watch! watching log)
      (catch-up! servers log)
      (assoc this :id (swap! ids inc) :servers servers :watching watching :log log :polled (atom 0))))

  (invoke! [_ _test {:keys [f value final?] :as op}]
    (case f
      :write (let [{:keys [result error]} (jetcd/call! servers (put value))]
               (if error
                 (assoc op :type :info :error error)
                 (assoc op :type :ok :revision (revision result))))
      :poll (let [through (when final? (catch-up! servers log))
                  received @log
                  [from] (reset-vals! polled (count received))]
              (cond-> (assoc op :type :ok :watcher id :log (subvec received from))
                through (assoc :through through)))))

  AutoCloseable
  (close [_]
    (.close ^Client watching)
    (jetcd/close! servers)))

(defn- skipped
  "Returns the revision of each :created entry that is directly followed by an :error entry. A bug in jetcd may have made the
  watch skip ahead to these revisions: after a stream breaks, jetcd resumes from the revision of the latest :created
  response, even if events before that revision have not arrived yet."
  [log]
  (for [[[kind at] [next-kind]] (partition 2 1 log)
        :when (= [:created :error] [kind next-kind])]
    at))

(defn- examine
  "Checks one watcher's polls, and returns a map from each kind of anomaly to its examples. `writes` is a sorted map from
  each known revision to the value that was written at that revision."
  [writes [watcher polls]]
  (let [log (mapcat :log polls)
        events (for [[kind at value] log :when (= :event kind)] [at value])
        received (into (sorted-map) events)
        newest (reduce max 0 (keys received))
        through (some :through polls)
        ended? (some #{[:ended]} log)
        skips (skipped log)
        excused? (fn [at] (some #(and (< at %) (empty? (subseq received > at < %))) skips))
        missed (remove #(or (received %) (excused? %)) (map key (subseq writes <= newest)))
        found (fn [kind examples] {kind (when (seq examples) [{:watcher watcher, :examples (vec (take 5 examples))}])})]
    (merge (found :ended (when ended? (take-last 2 (take-while #(not= [:ended] %) (cons [:start] log)))))
           (found :stalled (when (and through (not ended?) (< newest through)) [{:at newest, :expected through}]))
           (found :missed missed)
           (found :out-of-order (filter (fn [[a b]] (>= a b)) (partition 2 1 (map first events))))
           (found :wrong-values (remove (fn [[at value]] (= value (writes at))) events)))))

(defn checker
  "Checks that no watch ends, and that each watch receives every write once and in order. An event may be missing if jetcd
  itself may have skipped it; see `skipped`. The faults :kill-all, :quorum and :restart should break watch streams, so a run
  with any of those faults is conclusive only if a watch has been resumed."
  [{:keys [faults]} history]
  (let [ops (filter #(= :ok (:type %)) (history/completions history))
        polls (group-by :watcher (filter :watcher ops))
        log (mapcat :log ops)
        writes (into (sorted-map) (concat (for [[kind at value] log :when (= :event kind)] [at value])
                                          (map (juxt :revision :value) (filter :revision ops))))
        resumed (- (count (filter #(= :created (first %)) log)) (count polls))]
    (checker/verdict (and (seq writes) (or (pos? resumed) (not-any? (set (keys faults)) [:kill-all :quorum :restart])))
                     {:writes (count writes), :resumed resumed
                      :errors (frequencies (for [[kind reason] log :when (= :error kind)] reason))}
                     (apply merge-with concat (map #(examine writes %) polls)))))

(defn workload
  "Returns a workload of writes and polls. In the final phase, each client makes one last write, and waits until its watch
  has delivered that write."
  [{:keys [concurrency]}]
  (let [values (atom 0)]
    {:client (map->Watcher {:ids (atom 0)})
     :generator (fn [_test _ctx] (if (zero? (random/below 4)) {:f :poll} {:f :write, :value (str (swap! values inc))}))
     :final-generator (repeat concurrency {:f :poll, :final? true})
     :enough checker
     :early-checker checker
     :checker (checker/compose {:watches checker})}))

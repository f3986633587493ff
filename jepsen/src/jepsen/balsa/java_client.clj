(ns jepsen.balsa.java-client
  "Runs one of tests/key-workloads through the Java client, using the client's default settings. Either the threads share a
  few clients, so that concurrent calls are batched, or each thread has its own client."
  (:require [jepsen.balsa.app.base :as base]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.net.balancer :as balancer])
  (:import (io.balsa.client BalsaClient CallOption KeyValue ListQuery PreconditionFailedException Txn TxnCondition
                            TxnOperation TxnResult)
           (java.lang AutoCloseable)
           (java.time Duration)
           (java.util ArrayList)))

(def ^:private default-deadline-ms 5000)
(def ^:private threads-per-client 5)
(def ^:private batches-min 10)

(defn- deadline
  "Returns an array of options for a client call. If kv/*timeout-ms* exceeds the client's default deadline, the array sets
  that timeout as the deadline. Otherwise, the array is empty."
  ^"[Lio.balsa.client.CallOption;" []
  (if (< default-deadline-ms kv/*timeout-ms*)
    (base/options (CallOption/deadline (Duration/ofMillis kv/*timeout-ms*)))
    (base/options)))

(defn- item
  "Converts a KeyValue to a map in the HTTP API's format."
  [^KeyValue found]
  {:key (.text (.key found)), :value (.valueText found), :modRevision (.modRevision found)})

(defn- read!
  "Performs a :get call, and returns its result. The Java client reports the key's mod revision, but not the store's current
  revision, so the result is marked :key-revision?."
  [^BalsaClient balsa {:keys [^String key]}]
  (if-let [^KeyValue found (.orElse (.get balsa key (deadline)) nil)]
    {:found (.valueText found), :version (.version found), :create-revision (.createRevision found)
     :mod-revision (.modRevision found), :revision (.modRevision found), :key-revision? true}
    {:found nil, :revision 0, :key-revision? true}))

(defn- write!
  "Performs a :put call, and returns its result."
  [^BalsaClient balsa {:keys [^String key ^String value if-match if-none-match]}]
  (try
    (let [put (cond
                if-match (.compareAndSet balsa key value (long if-match) (deadline))
                if-none-match (.create balsa key value (deadline))
                :else (.put balsa key value (deadline)))]
      {:version (.version put), :create-revision (.createRevision put)
       :mod-revision (.modRevision put), :revision (.modRevision put)})
    (catch PreconditionFailedException conflict
      {:conflict true, :mod-revision (.modRevision conflict), :revision (.modRevision conflict), :key-revision? true})))

(defn- append!
  "Performs an :append call, and returns its result."
  [^BalsaClient balsa {:keys [^String prefix ^String value]}]
  (let [appended (.append balsa prefix value (deadline))]
    {:key (.text (.key appended)), :revision (.revision appended)}))

(defn- list!
  "Performs a :page call, and returns its result. Unlike a result from the HTTP API, it has no :revision."
  [^BalsaClient balsa {:keys [^String prefix limit after]}]
  (let [page (.listPage balsa (-> (ListQuery/prefix prefix) (.withPageSize (int limit)) (.from after)) (deadline))]
    {:items (mapv item (.items page)), :cursor (.cursor page)}))

(defn- list-all!
  "Performs a :listing call, and returns its result."
  [^BalsaClient balsa {:keys [^String prefix limit scan?]}]
  (let [query (.withPageSize (ListQuery/prefix prefix) (int limit))]
    (if scan?
      {:items (mapv item (.toList (.scan balsa query (deadline))))}
      (let [listing (.listWithBuffer balsa query (ArrayList.) (deadline))]
        {:items (mapv item (.toList (.entries listing))), :revision (.revision listing)}))))

(defn- operations
  "Converts a transaction's :then or :else branch from the HTTP API's format to an array of TxnOperations."
  ^"[Lio.balsa.client.TxnOperation;" [branch]
  (into-array TxnOperation (for [[kind {:keys [^String key ^String value by]}] (map first branch)]
                             (case kind
                               :get (Txn/get key)
                               :put (Txn/put key value)
                               :delete (Txn/delete key)
                               :incr (Txn/increment key (long by))))))

(defn- commit!
  "Performs a :txn call, and returns its result. :results has one entry per operation of the executed branch. The entry for a
  get is the item, if the key exists. All other entries are nil."
  [^BalsaClient balsa {:keys [then else], conditions :if}]
  (let [txn (-> (Txn/when (into-array TxnCondition (for [{:keys [^String key modRevision]} conditions]
                                                     (Txn/modRevision key (long modRevision)))))
                (.then (operations then))
                (.otherwise (operations else)))
        ^TxnResult result (.commit balsa txn (deadline))]
    {:succeeded (.succeeded result)
     :revision (.revision result)
     :results (vec (map-indexed #(when (:get %2) (some-> (.get result (int %1)) (.orElse nil) item))
                                (if (.succeeded result) then else)))}))

(defn call!
  "Performs a jepsen.balsa.kv call with the Java client."
  [balsa call]
  (let [make! (case (:f call) :get read!, :put write!, :append append!, :page list!, :listing list-all!, :txn commit!)]
    (base/outcome #(assoc (make! balsa call) :type :ok))))

(defn- connect
  "Creates a Java client. Returns a map with the client as :balsa. With --via proxy, the map also has the client's load
  balancer as :balancer."
  [{:keys [nginx-url nodes via] :as test}]
  (let [urls (map #(db/client-url test %) nodes)
        balancer (when (= "proxy" via) (balancer/open urls))]
    {:balancer balancer
     :balsa (base/connect {:urls (if-let [url (:url balancer nginx-url)] [url] urls)
                           :without-sessions (:without-sessions test)})}))

(defn- join!
  "Returns an open client whose thread count is below `sharing`, and increments that count. If the pool has no such client,
  adds a new one. The result is a map from `connect`, with the count as an atom in :threads."
  [pool sharing test]
  (locking pool
    (let [shared (or (some #(when (< 0 @(:threads %) sharing) %) @pool)
                     (peek (swap! pool conj (assoc (connect test) :threads (atom 0)))))]
      (swap! (:threads shared) inc)
      shared)))

(defn- await-beat
  "Sleeps until the next multiple of a fixed interval, so that several threads start their operations at the same time.
  Otherwise, the client would rarely batch their calls."
  [{:keys [concurrency rate]}]
  (let [beat-ms (max 1 (quot (* 500 concurrency) rate))]
    (Thread/sleep (long (- beat-ms (mod (quot (history/now) 1000000) beat-ms))))))

(defrecord JavaClient [inner pool sharing shared]
  client/Client
  (open! [this test node]
    (let [shared (join! pool sharing test)]
      (assoc this :shared shared :inner (client/open! inner (assoc test :java (partial call! (:balsa shared))) node))))

  (invoke! [_ test op]
    (when (< 1 sharing)
      (await-beat test))
    (client/invoke! inner test op))

  AutoCloseable
  (close [_]
    (locking pool
      (when (zero? (swap! (:threads shared) dec))
        (BalsaClient/.close (:balsa shared))
        (some-> (:balancer shared) balancer/close!)))))

(defn check-batches
  "Counts the batch requests that the servers served, and returns :unknown if there were fewer than batches-min. That minimum
  applies only if enough threads share a client and the workload makes gets or puts. The client batches no other calls."
  [{:keys [concurrency]} history]
  (let [by-process (group-by :pid (filter #(= :batches (:f %)) (history/observations history)))
        batches (reduce + (map (comp :value peek) (vals by-process)))
        expected? (and (<= threads-per-client concurrency)
                       (some (comp #{:get :put} :f) (history/calls (remove #(= :probe (:f %)) history))))]
    (checker/verdict (or (<= batches-min batches) (not expected?)) {:count batches} {})))

(defn unshared
  "Returns the workload with a Java client for each thread, so that no calls are batched."
  [workload]
  (update workload :client #(->JavaClient % (atom []) 1 nil)))

(defn shared
  "Returns the workload with shared Java clients. Up to threads-per-client threads use each client."
  [workload]
  (assoc workload :client (->JavaClient (:client workload) (atom []) threads-per-client nil), :count-batches? true))

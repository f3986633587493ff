(ns jepsen.balsa.client-register
  "The register workload through the Java client. Each thread has its own client, so that no calls are batched."
  (:require [jepsen.balsa.app.base :as base]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.register :as register])
  (:import (io.balsa.client BalsaClient CallOption KeyValue PreconditionFailedException)
           (java.lang AutoCloseable)
           (java.time Duration)))

(defn- deadline
  "Returns the call options with the current timeout."
  ^"[Lio.balsa.client.CallOption;" []
  (base/options (CallOption/deadline (Duration/ofMillis kv/*timeout-ms*))))

(defn- read!
  "Returns the result of a :get call."
  [^BalsaClient balsa {:keys [^String key]}]
  (if-let [^KeyValue item (.orElse (.get balsa key (deadline)) nil)]
    {:found (.valueText item), :version (.version item)
     :create-revision (.createRevision item), :mod-revision (.modRevision item)}
    {:found nil}))

(defn- write!
  "Returns the result of a :put call."
  [^BalsaClient balsa {:keys [^String key ^String value if-match]}]
  (try
    (let [put (if if-match
                (.compareAndSet balsa key value (long if-match) (deadline))
                (.put balsa key value (deadline)))]
      {:version (.version put), :create-revision (.createRevision put), :mod-revision (.modRevision put)})
    (catch PreconditionFailedException conflict
      {:conflict true, :mod-revision (.modRevision conflict)})))

(defn- call!
  "Makes a call of jepsen.balsa.kv. The client reports the key's revision, but not the store's."
  [balsa call]
  (base/outcome #(let [result (case (:f call) :get (read! balsa call), :put (write! balsa call))]
                   (assoc result :type :ok, :revision (:mod-revision result 0), :key-revision? true))))

(defrecord JavaClient [balsa]
  client/Client
  (open! [this test node]
    (assoc this :balsa (base/connect {:url (client/server test node), :consistency "LINEARIZABLE"
                                      :without-sessions (:without-sessions test)})))

  (invoke! [_ test op]
    (client/invoke! (register/->RegisterClient (partial call! balsa)) test op))

  AutoCloseable
  (close [_]
    (BalsaClient/.close balsa)))

(defn workload
  "Returns the workload."
  [opts]
  (assoc (register/workload opts) :client (->JavaClient nil)))

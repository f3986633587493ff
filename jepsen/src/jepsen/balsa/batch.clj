(ns jepsen.balsa.batch
  "The batch workload: sends several writes or several reads per request. Each write or read has its own outcome, and is
  checked as if it had been sent in a separate request."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.random :as random]))

(def ^:private keys-max 30)
(def ^:private batch-max 8)

(defn- together
  "Returns the outcome of a batch: :info if any call is :info, otherwise :ok if any call succeeded, otherwise :fail."
  [calls]
  (let [types (set (map :type calls))]
    (cond (types :info) :info
          (types :ok) :ok
          :else :fail)))

(defrecord BatchClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (db/url test node)))

  (invoke! [_ _test {:keys [f value] :as op}]
    (let [calls (kv/batch! server (case f
                                    :read (for [[k _] value] {:f :get, :key k})
                                    :write (for [[k v] value] {:f :put, :key k, :value (str v)})))
          error (some :error calls)]
      (cond-> (assoc op :type (together calls))
        (= :read f) (assoc :value (mapv (fn [{:keys [key found]}] [key (some-> found parse-long)]) calls))
        error (assoc :error error)))))

(defn- generator
  "Returns a generator of batches, each with up to batch-max distinct keys."
  []
  (let [values (atom 0)]
    (fn [_test _ctx]
      (let [some-keys (map #(str "b" %) (take (random/between 1 batch-max) (random/shuffled (range keys-max))))]
        (if (zero? (random/below 2))
          {:f :read, :value (mapv #(vector % nil) some-keys)}
          {:f :write, :value (mapv #(vector % (swap! values inc)) some-keys)})))))

(defn workload
  "Returns the workload. Its checker verifies that the individual reads and writes are linearizable."
  [_opts]
  {:client (->BatchClient nil)
   :generator (generator)
   :checker linearizable/checker
   :final-generator (for [i (range keys-max)] {:f :read, :value [[(str "b" i) nil]]})})

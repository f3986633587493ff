(ns jepsen.balsa.register
  "The register workload: reads, writes and compare-and-sets on many independent registers, at all servers."
  (:require [jepsen.balsa.client :as client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.random :as random]))

(def ^:private keys-at-once 10)

(def ^:private operations-per-key
  "The average number of operations per key. The number is high enough that a key stays in use during a fault or two, but low
  enough that checking a key's history for linearizability is fast."
  200)

(defrecord RegisterClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ test op]
    (let [[k v] (:value op)]
      (case (:f op)
        :read (let [{:keys [found]} (kv/get server k (:consistency test "linearizable"))]
                (assoc op :type :ok :value [k (some-> found parse-long)]))
        :write (do (kv/put! server k (str v))
                   (assoc op :type :ok))
        :cas (let [[old new] v
                   written (kv/swap-value! server k #(when (= % (str old)) (str new)))]
               (assoc op :type (if written :ok :fail)))))))

(defn- key-after
  "Returns a random key from the current group of keys. `operations` is the number of operations so far. The workload moves
  on to a new group after a fixed number of operations."
  [operations]
  (str "r" (+ (* keys-at-once (quot operations (* keys-at-once operations-per-key)))
              (random/below keys-at-once))))

(defn- generator
  "Returns an endless generator of reads, writes and compare-and-sets."
  [operations]
  (fn [_test _ctx]
    (let [k (key-after (swap! operations inc))
          value #(random/below 3)]
      (case (int (random/below 5))
        (0 1) {:f :read, :value [k nil]}
        2 {:f :write, :value [k (value)]}
        (3 4) {:f :cas, :value [k [(value) (value)]]}))))

(defn workload
  "Returns the workload, which checks that the calls are linearizable."
  [_opts]
  (let [operations (atom 0)]
    {:client (->RegisterClient nil)
     :generator (generator operations)
     :checker linearizable/checker
     :final-generator (delay
                       (let [groups (inc (quot @operations (* keys-at-once operations-per-key)))]
                         (for [i (range (* keys-at-once groups))]
                           {:f :read, :value [(str "r" i) nil]})))}))

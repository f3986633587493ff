(ns jepsen.balsa.recipes.lock
  "The workloads for the Java client's DistributedLock and LeaderElection. The :key of an acquisition is its fencing token."
  (:require [clojure.string :as str]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.recipes.exclusion :as exclusion]
            [jepsen.balsa.recipes.holding :as holding]))

(def ^:private settings {:resource "job", :permits 1, :ttl-ms 3000, :clients 3})

(defn holders
  "Returns the fencing tokens of all held locks. An empty result also shows that no waiter remains, because a lock without a
  holder has no waiters. Omits the locks that only keep the clients busy, which are listed last."
  [server]
  (->> (:items (kv/request! server "GET" (str "/v1/locks?timeout=" kv/*timeout-ms* "ms") {}))
       (remove #(str/starts-with? (:name %) "unrelated/"))
       (mapv :fence)))

(defn- decreases
  "Returns each pair [a b] of adjacent elements for which (token b) is less than (token a)."
  [token coll]
  (filter (fn [[a b]] (< (token b) (token a))) (partition 2 1 coll)))

(defn anomalies
  "Returns a map from each kind of anomaly to the cases in which a fencing token is lower than the previous token. Three
  sequences are checked: the accepted writes in revision order, the holders in order of acquisition, and each client's
  onChange notifications."
  [{:keys [tries holds]}]
  {:late-writes (decreases second (sort (for [{:keys [key writes]} holds, revision (keep :revision writes)] [revision key])))
   :token-decreased (decreases :key (sort-by :got (filter exclusion/confirmed? holds)))
   :observer-went-back (mapcat #(decreases identity (:observed %)) tries)})

(defn check-lock
  "Checks the history of a lock or an election."
  [_test history]
  (exclusion/check settings anomalies history))

(defn workload
  "Returns the workload of the recipe :lock or :election."
  [recipe opts]
  (holding/workload (assoc settings :recipe recipe :check check-lock :granted holders :entries holders) opts))

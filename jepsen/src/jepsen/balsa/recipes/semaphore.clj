(ns jepsen.balsa.recipes.semaphore
  "The workload for the Java client's Semaphore, with fewer permits than clients."
  (:require [clojure.string :as str]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.recipes.exclusion :as exclusion]
            [jepsen.balsa.recipes.holding :as holding]
            [jepsen.balsa.recipes.lock :as lock]
            [jepsen.balsa.spans :as spans]))

(def ^:private permits 2)
(def ^:private settings {:recipe :semaphore, :resource "pool", :permits permits, :ttl-ms 5000, :clients 5})

(defn- in-use
  "Returns the keys of the permits that are in use."
  [server]
  (mapv :key (:items (kv/page server "semaphores/pool/" 1000))))

(defn- entries
  "Returns a vector of the keys of the permits in use. If the semaphore's internal lock is held, the vector also contains
  that lock's fencing token. Waiters queue for the internal lock, and only the lock's holder can take a permit."
  [server]
  (into (in-use server) (lock/holders server)))

(defn effects
  "Returns [first-revision last-revision key] for the span of revisions in which a permit certainly existed: from the
  permit's creation to its holder's last successful write. The last segment of the permit's key is the creation revision."
  [{:keys [key writes]}]
  (let [granted (parse-long (subs key (inc (str/last-index-of key "/"))))]
    [granted (reduce max granted (keep :revision writes)) key]))

(defn- anomalies
  "Returns a map from each kind of anomaly to the cases in which too many permits were in use. The evidence is either a read
  of the store (:too-many-in-use) or overlapping spans of revisions (:too-many-effects)."
  [{:keys [holds looks]}]
  {:too-many-in-use (filter #(< permits (count %)) (map :value looks))
   :too-many-effects (spans/crowds permits (map effects holds))})

(defn check-semaphore
  "Checks the history of a semaphore."
  [_test history]
  (exclusion/check settings anomalies history))

(defn workload
  "Returns the workload, in which the clients compete for two permits."
  [opts]
  (holding/workload (assoc settings :check check-semaphore :granted in-use :entries entries) opts))

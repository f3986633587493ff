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
  "Returns the keys of the permits in use, and the fencing token of the semaphore's internal lock, if it is held. Waiters
  queue for that lock, and only its holder can take a permit."
  [server]
  (into (in-use server) (lock/holders server)))

(defn effects
  "Returns [first-revision last-revision key] for the span of revisions in which a permit certainly existed: from the
  permit's creation to its holder's last successful write. The revision of the creation is the last segment of the permit's
  key."
  [{:keys [key writes]}]
  (let [granted (parse-long (subs key (inc (str/last-index-of key "/"))))]
    [granted (reduce max granted (keep :revision writes)) key]))

(defn- anomalies
  "Returns the cases in which the store had more permits in use than the limit."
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

(ns jepsen.balsa.tests
  "Lists the workloads and test matrices, and builds tests from command-line options."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.append :as append]
            [jepsen.balsa.bank :as bank]
            [jepsen.balsa.batch :as batch]
            [jepsen.balsa.core :as core]
            [jepsen.balsa.etcd.workloads :as etcd]
            [jepsen.balsa.evidence :as evidence]
            [jepsen.balsa.expiry :as expiry]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.idempotency :as idempotency]
            [jepsen.balsa.java-client :as java-client]
            [jepsen.balsa.lease :as lease]
            [jepsen.balsa.listing :as listing]
            [jepsen.balsa.lock :as lock]
            [jepsen.balsa.long-fork :as long-fork]
            [jepsen.balsa.member :as member]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.past.workload :as past]
            [jepsen.balsa.queue :as queue]
            [jepsen.balsa.recipes.cache :as cache]
            [jepsen.balsa.recipes.lock :as client-lock]
            [jepsen.balsa.recipes.partitions :as partitions]
            [jepsen.balsa.recipes.read-write-lock :as read-write-lock]
            [jepsen.balsa.recipes.semaphore :as semaphore]
            [jepsen.balsa.register :as register]
            [jepsen.balsa.set :as set]
            [jepsen.balsa.stale :as stale]
            [jepsen.balsa.txn :as txn]
            [jepsen.balsa.watch :as watch])
  (:import (java.time LocalDateTime)
           (java.time.format DateTimeFormatter)))

(def workloads
  "A map from each workload's name to a function that takes the options and returns the workload."
  (merge
   etcd/workloads
   {"append" append/workload
    "bank" bank/workload
    "batch" batch/workload
    "cache" cache/workload
    "client-election" (partial client-lock/workload :election)
    "client-lock" (partial client-lock/workload :lock)
    "client-register" (comp java-client/unshared register/workload)
    "election" lock/election
    "history" past/workload
    "idempotency" idempotency/workload
    "lease" expiry/workload
    "lease-read" lease/workload
    "listing" listing/workload
    "lock" lock/workload
    "long-fork" long-fork/workload
    "member" member/workload
    "partitions" partitions/workload
    "queue" queue/workload
    "read-write-lock" read-write-lock/workload
    "register" register/workload
    "semaphore" semaphore/workload
    "set" set/workload
    "stale" stale/workload
    "txn" txn/workload
    "watch" watch/workload}))

(def key-workloads
  "The key-value workloads that support --client java. With that option, they use the Java client instead of plain HTTP."
  ["append" "bank" "long-fork" "member" "queue" "register" "set" "txn"])

(defn java?
  "Returns whether these options select --client java, or a key workload that always uses that client."
  [{:keys [client-kind workload]}]
  (or (= "java" client-kind) (contains? #{"client-register" "listing"} workload)))

(defn- unfit
  "Returns why a fault is incompatible with these options, or nil."
  [{:keys [etcd net nodes workload] :as opts} fault]
  (case fault
    (:all :operator) (when (or etcd (< nodes 3)) "needs at least three Balsa servers")
    :slow (when (= "netns" net) "needs --net proxies")
    :lost-responses (when-not (java? opts) "needs --client java")
    :compact (when (or (= "history" workload) (etcd/workloads workload)) "would delete the history that this workload reads")
    (:damage :wipe) (when (< nodes 3) "needs at least three servers")
    nil))

(defn unfit-fault
  "Returns why one of the requested faults is incompatible with the other options, or nil."
  [{:keys [nemesis] :as opts}]
  (some #(some->> (unfit opts %) (str "the fault " (name %) " ")) nemesis))

(def fault-groups
  "A map from each group's name to its faults. If one of a group's faults is incompatible with the options, the run skips
  that fault."
  {:all (keys nemesis/faults), :operator [:backup :compact :transfer]})

(defn with-groups-expanded
  "Replaces each fault group in :nemesis with the group's faults, omitting any that are incompatible with the options. Keeps
  the original names in :faults-name."
  [opts]
  (let [expanded (fn [fault] (if-let [group (fault-groups fault)] (sort (remove #(unfit opts %) group)) [fault]))]
    (assoc opts :faults-name (map name (:nemesis opts)), :nemesis (distinct (mapcat expanded (:nemesis opts))))))

(def main-matrix
  "The tests of test-main, each as [workload faults] or [workload faults options]. Each main workload is paired with the
  faults that are most likely to break it."
  [["register" [:partition]]
   ["register" [:brief-cuts] {:concurrency 24}]
   ["register" [:restart]]
   ["set" [:kill-all]]
   ["set" [:lag]]
   ["append" [:partition :slow]]
   ["idempotency" [:partition]]
   ["lease-read" [:pause :transfer]]
   ["member" [:kill]]
   ["txn" [:kill :partition]]
   ["listing" [:kill :partition]]
   ["watch" [:kill :partition]]
   ["history" [:kill-all :partition]]
   ["lock" [:pause :partition]]
   ["lease" [:pause :kill]]
   ["client-lock" [:pause :partition] {:via "proxy"}]
   ["client-election" [:quorum]]
   ["partitions" [:kill :partition]]
   ["jetcd-lock" [:pause]]])

(def matrix
  "The tests of test-all."
  (into main-matrix
        [["register" [:kill :pause]]
         ["register" [:clock]]
         ["set" [:power]]
         ["batch" [:pause]]
         ["stale" [:partition]]
         ["bank" [:pause :transfer]]
         ["listing" [:kill-all :snapshot :lost-responses]]
         ["long-fork" [:partition]]
         ["queue" [:kill]]
         ["election" [:kill :transfer]]
         ["semaphore" [:pause :partition]]
         ["read-write-lock" [:pause :partition]]
         ["client-lock" [:quorum]]
         ["client-election" [:kill :partition]]
         ["register" [:kill :lost-responses] {:client-kind "java"}]
         ["register" [:damage :power-held]]
         ["bank" [:kill :partition] {:client-kind "java"}]
         ["long-fork" [:pause :lost-responses] {:client-kind "java"}]
         ["cache" [:kill :partition] {:via "proxy"}]
         ["jetcd-election" [:partition]]
         ["jetcd-watch" [:quorum]]]))

(def jetcd-matrix
  "The tests of test-jetcd."
  (for [workload etcd/through-jetcd, nemesis [[:pause :partition] [:restart] [:quorum] [:kill-all]]]
    [workload nemesis]))

(def recipes
  "The workloads that use the Java client's recipes: its locks, elections, semaphores, caches and partitions."
  ["client-lock" "client-election" "semaphore" "read-write-lock" "cache" "partitions"])

(def recipe-matrix
  "The tests of test-recipes."
  (concat (for [workload recipes, via ["direct" "proxy"]]
            [workload [:kill :pause :partition] {:via via}])
          (for [workload (remove #{"cache"} recipes)]
            [workload [:quorum] {:via "direct"}])))

(def ^:private jar
  "The path of the server's jar."
  (.getCanonicalPath (io/file "../kv-server/target/kv-server.jar")))

(defn- shares-clients?
  "Returns whether, with these options, several threads share each Java client."
  [{:keys [client-kind workload]}]
  (and (= "java" client-kind) (some #{workload} key-workloads)))

(defn- workload-of
  "Returns the workload for these options."
  [{:keys [workload] :as opts}]
  (cond-> ((workloads workload) opts)
    (shares-clients? opts) java-client/shared))

(defn- with-limits
  "Raises :more-time to at least 30 s per kind of fault. :more-time is the time by which a run may exceed its time limit. If
  the workload is client-register or is listed in key-workloads, also sets :successes-min, the number of operations that must
  succeed."
  [{:keys [faults rate time-limit workload] :as test}]
  (cond-> (update test :more-time #(max (or % evidence/more-time-max-s) (* 30 (count faults))))
    (some #{workload} (conj key-workloads "client-register"))
    (assoc :successes-min (quot (* time-limit (min rate 200)) 20))))

(defn prepare
  "Builds a test map from the options. The map includes the workload, the node names, and the path of a new results
  directory."
  [{:keys [workload nemesis faults-name nodes seed via] :as opts}]
  (let [opts (assoc opts
                    :jar (:jar opts jar)
                    :nodes (mapv #(str "n" (inc %)) (range nodes))
                    :seed (or seed (rand-int Integer/MAX_VALUE))
                    :faults (into (sorted-map) (select-keys nemesis/faults nemesis)))
        run-name (str/join "-" (concat [workload] (or faults-name (map name nemesis))
                                       (when (shares-clients? opts) ["java"]) (filter #{"proxy" "nginx"} [via])
                                       (when (:etcd opts) ["reference"])))
        time (.format (LocalDateTime/now) (DateTimeFormatter/ofPattern "yyyyMMdd'T'HHmmss.SSS"))]
    (merge (with-limits (merge opts (workload-of opts)))
           {:dir (.getAbsoluteFile (io/file "store" run-name time))}
           (select-keys opts [:more-time]))))

(defn stored
  "Reads an earlier run's directory, and returns that run's test map."
  [dir]
  (let [test (edn/read-string (slurp (io/file dir "test.edn")))]
    (merge (workload-of test) test {:dir dir})))

(defn analyze
  "Rechecks the stored history of an earlier run."
  [dir]
  (core/analyze (stored dir) (history/read! (io/file dir "history.edn"))))

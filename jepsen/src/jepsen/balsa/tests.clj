(ns jepsen.balsa.tests
  "Tests by name: which workloads there are, and what a test is made of."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.append :as append]
            [jepsen.balsa.bank :as bank]
            [jepsen.balsa.batch :as batch]
            [jepsen.balsa.client-register :as client-register]
            [jepsen.balsa.core :as core]
            [jepsen.balsa.etcd.workloads :as etcd]
            [jepsen.balsa.expiry :as expiry]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.idempotency :as idempotency]
            [jepsen.balsa.lease :as lease]
            [jepsen.balsa.lock :as lock]
            [jepsen.balsa.long-fork :as long-fork]
            [jepsen.balsa.member :as member]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.past.workload :as past]
            [jepsen.balsa.queue :as queue]
            [jepsen.balsa.recipes.cache :as cache]
            [jepsen.balsa.recipes.lock :as client-lock]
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
  "By name, what makes each workload out of the options."
  (merge
   etcd/workloads
   {"append" append/workload
    "bank" bank/workload
    "batch" batch/workload
    "cache" cache/workload
    "client-election" (partial client-lock/workload :election)
    "client-lock" (partial client-lock/workload :lock)
    "client-register" client-register/workload
    "election" lock/election
    "history" past/workload
    "idempotency" idempotency/workload
    "lease" expiry/workload
    "lease-read" lease/workload
    "lock" lock/workload
    "long-fork" long-fork/workload
    "member" member/workload
    "queue" queue/workload
    "read-write-lock" read-write-lock/workload
    "register" register/workload
    "semaphore" semaphore/workload
    "set" set/workload
    "stale" stale/workload
    "txn" txn/workload
    "watch" watch/workload}))

(def main-matrix
  "What test-main runs: the main workloads with the faults most likely to break them, and other options."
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
   ["watch" [:kill :partition]]
   ["history" [:kill-all :partition]]
   ["lock" [:pause :partition]]
   ["lease" [:pause :kill]]
   ["client-lock" [:pause :partition] {:via "proxy"}]
   ["jetcd-lock" [:pause]]])

(def matrix
  "What test-all runs."
  (into main-matrix
        [["register" [:kill :pause]]
         ["register" [:clock]]
         ["set" [:power]]
         ["batch" [:pause]]
         ["stale" [:partition]]
         ["bank" [:pause :transfer]]
         ["long-fork" [:partition]]
         ["queue" [:kill]]
         ["election" [:kill :transfer]]
         ["semaphore" [:pause :partition]]
         ["read-write-lock" [:pause :partition]]
         ["client-election" [:kill :partition]]
         ["client-register" [:kill :partition]]
         ["cache" [:kill :partition] {:via "proxy"}]
         ["jetcd-election" [:partition]]
         ["jetcd-watch" [:quorum]]]))

(def jetcd-matrix
  "What test-jetcd runs."
  (for [workload etcd/through-jetcd, nemesis [[:pause :partition] [:restart] [:quorum] [:kill-all]]]
    [workload nemesis]))

(def recipes
  "The workloads that use the Java client's recipes."
  ["client-lock" "client-election" "semaphore" "read-write-lock" "cache"])

(def proxied
  "The workloads that can run behind each proxy of --via."
  {"proxy" recipes, "nginx" (conj recipes "client-register")})

(def recipe-matrix
  "What test-recipes runs."
  (for [workload recipes, via ["direct" "proxy"]]
    [workload [:kill :pause :partition] {:via via}]))

(def ^:private jar
  "The server's."
  (.getCanonicalPath (io/file "../kv-server/target/kv-server.jar")))

(defn prepare
  "A test out of the options: its workload, its nodes and a directory of its own."
  [{:keys [workload nemesis nodes seed via] :as opts}]
  (let [opts (assoc opts
                    :jar (:jar opts jar)
                    :nodes (mapv #(str "n" (inc %)) (range nodes))
                    :seed (or seed (rand-int Integer/MAX_VALUE))
                    :faults (into (sorted-map) (select-keys nemesis/faults nemesis)))
        run-name (str/join "-" (concat [workload] (map name nemesis) (filter #{"proxy" "nginx"} [via])
                                       (when (:etcd opts) ["reference"])))
        time (.format (LocalDateTime/now) (DateTimeFormatter/ofPattern "yyyyMMdd'T'HHmmss.SSS"))]
    (merge opts
           {:dir (.getAbsoluteFile (io/file "store" run-name time))}
           ((workloads workload) opts))))

(defn stored
  "The test whose run has left this directory."
  [dir]
  (let [{:keys [workload] :as test} (edn/read-string (slurp (io/file dir "test.edn")))]
    (merge ((workloads workload) test) test {:dir dir})))

(defn analyze
  "Judges the history that a run has left in its directory once more."
  [dir]
  (core/analyze (stored dir) (history/read! (io/file dir "history.edn"))))

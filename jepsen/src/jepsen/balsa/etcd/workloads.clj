(ns jepsen.balsa.etcd.workloads
  "The register, transaction, watch and lease workloads through the etcd port. Each client stays with one server, which
  never redirects it, so most requests go to followers."
  (:require [jepsen.balsa.etcd.gateway :as gateway]
            [jepsen.balsa.expiry :as expiry]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.register :as register]
            [jepsen.balsa.txn :as txn]
            [jepsen.balsa.watch :as watch])
  (:import (io.balsa.process Ports)))

(defn- etcd-url
  "The URL of a node's etcd port."
  [{:keys [db etcd-ports]} node]
  (str "http://" (:host (net/address (:net db) node)) ":" (etcd-ports node)))

(def ^:private api
  "Replaces the defaults of the native workloads."
  {:connect (fn [test node] (gateway/server (etcd-url test node)))
   :watch (fn [test node & arguments] (apply gateway/watch (etcd-url test node) arguments))
   ;; The watches of one etcd stream are not ordered among each other, so each watcher has one range.
   :selections [["prefix=w0/"] ["prefix=w"] ["key=w0/1"] []]
   :leases (fn [test node]
             (let [url (etcd-url test node)]
               {:put! (partial gateway/put-with-lease! url), :keep-alive! (partial gateway/keep-alive! url)}))
   :ttl-ms 2000})

(def workloads
  "By name, as in jepsen.balsa.tests."
  (update-vals {"etcd-lease" expiry/workload
                "etcd-register" register/workload
                "etcd-txn" txn/workload
                "etcd-watch" watch/workload}
               (fn [workload]
                 (fn [opts]
                   (merge (workload opts) api {:etcd-ports (zipmap (:nodes opts) (repeatedly #(Ports/free)))})))))

(def controls
  "As in jepsen.balsa.controls."
  [["the etcd port serves a linearizable Range as a stale read" "etcd-register" [:partition]]])

(def patches
  "The planted bugs of the controls."
  {"the etcd port serves a linearizable Range as a stale read"
   [["etcd/kv/KvService.java"
     "request.getSerializable() ? Consistency.STALE : Consistency.LINEARIZABLE"
     "Consistency.STALE"]]})

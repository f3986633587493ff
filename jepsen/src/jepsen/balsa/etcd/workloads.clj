(ns jepsen.balsa.etcd.workloads
  "The workloads that use Balsa's etcd port, through jetcd or the JSON gateway. A gateway client sends all of its requests to
  one server, and is never redirected, so most requests go to followers."
  (:require [jepsen.balsa.etcd.gateway :as gateway]
            [jepsen.balsa.etcd.holders :as holders]
            [jepsen.balsa.etcd.passwords :as passwords]
            [jepsen.balsa.etcd.reference :as reference]
            [jepsen.balsa.etcd.watchers :as watchers]
            [jepsen.balsa.expiry :as expiry]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.register :as register]
            [jepsen.balsa.txn :as txn]
            [jepsen.balsa.watch :as watch])
  (:import (io.balsa.process Ports)))

(defn- etcd-url
  "Returns the URL of a node's etcd port."
  [{:keys [db etcd-ports]} node]
  (str "http://" (:host (net/address (:net db) node)) ":" (etcd-ports node)))

(def ^:private api
  "Overrides that make the native workloads use the etcd port."
  {:connect (fn [test node] (gateway/server (etcd-url test node)))
   :watch (fn [test node & arguments] (apply gateway/watch (etcd-url test node) arguments))
   ;; Watches on one etcd stream are not ordered relative to each other, so each watcher uses a single range.
   :selections [["prefix=w0/"] ["prefix=w"] ["key=w0/1"] []]
   :leases (fn [test node]
             (let [url (etcd-url test node)]
               {:put! (partial gateway/put-with-lease! url), :keep-alive! (partial gateway/keep-alive! url)}))
   :ttl-ms 2000})

(defn- with-ports
  "Wraps a workload function to allocate an etcd API port for each node. With --etcd, the workload runs against that etcd
  executable instead of Balsa."
  [workload]
  (fn [{:keys [etcd nodes] :as opts}]
    (merge (workload opts)
           {:etcd-ports (zipmap nodes (repeatedly #(Ports/free))), :etcd-url etcd-url}
           (when etcd reference/system))))

(def ^:private gateway-workloads
  (update-vals {"etcd-lease" expiry/workload
                "etcd-register" register/workload
                "etcd-txn" txn/workload
                "etcd-watch" watch/workload}
               (fn [workload] #(merge (workload %) api))))

(def ^:private jetcd-workloads
  {"jetcd-election" (partial holders/workload holders/election)
   "jetcd-lock" (partial holders/workload holders/lock)
   "jetcd-watch" watchers/workload})

(def through-jetcd
  "The names of the workloads that use jetcd and also run against the real etcd."
  (sort (keys jetcd-workloads)))

(def workloads
  "The etcd workloads by name, in the form of jepsen.balsa.tests/workloads."
  (update-vals (merge gateway-workloads jetcd-workloads {"jetcd-password-lock" passwords/workload}) with-ports))

(def controls
  "The controls for the etcd port, in the form of jepsen.balsa.controls/controls."
  [["the etcd port serves a linearizable Range as a stale read" "etcd-register" [:partition]]
   ["the etcd port releases a lock when a repeated call is abandoned" "jetcd-lock" [:pause]
    {:anomalies [:two-holders :released-without-unlock]}]
   ["the etcd port deposes a leader when a repeated call is abandoned" "jetcd-election" [:pause]
    {:anomalies [:two-holders :released-without-unlock]}]
   ["the etcd port ends a watch that resumes without a leader" "jetcd-watch" [:quorum] {:anomalies [:ended]}]
   ["the etcd port rejects renewals with an expired token" "jetcd-password-lock" [:restart]
    {:anomalies [:lock-lost], :time-limit 20}]])

(def ^:private careless-cleanup
  "The patch for a planted bug: a cancelled Lock or Campaign call deletes its key from the lock's queue, even if an earlier
  call created that key and still uses the key. The delete is conditional, and has no effect if a later call has rewritten
  the key."
  [["port/etcd/lock/Candidacy.java" "if (entry.createdKey()) {" "if (true) {"]])

(def patches
  "The patches for the planted bugs in `controls`, by bug name."
  {"the etcd port serves a linearizable Range as a stale read"
   [["port/etcd/kv/KvService.java"
     "request.getSerializable() ? Consistency.STALE : Consistency.LINEARIZABLE"
     "Consistency.STALE"]]
   "the etcd port releases a lock when a repeated call is abandoned" careless-cleanup
   "the etcd port deposes a leader when a repeated call is abandoned" careless-cleanup
   "the etcd port rejects renewals with an expired token"
   [["port/etcd/support/Sessions.java" "acceptsExpired ? session.credential : null" "null"]]
   "the etcd port ends a watch that resumes without a leader"
   [["port/etcd/support/EtcdNode.java"
     "call.after(RETRY_MILLIS, () -> awaitRevision(call, next))"
     "call.fail(Errors.NO_LEADER)"]
    ["port/etcd/server/ResumableErrors.java" "overloaded || error.equals(Errors.NO_LEADER)" "overloaded"]]})

(ns jepsen.balsa.etcd.passwords
  "The jetcd lock workload with password authentication, and with authentication tokens that expire within seconds. Each
  thread also holds a dedicated lock for the whole run, and renews that lock's lease through a separate client. jetcd never
  refreshes the token of that client's keep-alive stream, so the servers must accept renewals even if the token has expired."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.etcd.gateway :as gateway]
            [jepsen.balsa.etcd.holders :as holders]
            [jepsen.balsa.etcd.jetcd :as jetcd]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv])
  (:import (io.etcd.jetcd Client)
           (io.etcd.jetcd.lease LeaseGrantResponse)
           (io.etcd.jetcd.lock LockResponse)
           (io.grpc.stub StreamObserver)
           (java.lang AutoCloseable)))

(def ^:private login {:user "app", :password "jepsen"})
(def ^:private token-s 2)

(def ^:private ttl-s
  "The lease TTL. It is longer than any fault, so that a lease expires only if its renewals are rejected."
  60)

(defn- add-user!
  "Creates the user, unless another thread has already done so."
  [{:keys [etcd-url user-added?] :as test}]
  (locking user-added?
    (when-not @user-added?
      (db/await-service test)
      (binding [kv/*timeout-ms* 30000]
        (gateway/add-user! (etcd-url test (db/await-leader test)) login))
      (reset! user-added? true))))

(defn- keep-lock!
  "Acquires a lock, and starts renewing the lock's lease through a separate client. Waits for the first renewal or error.
  Returns a map with that client (:renewer), the lock's :grant, and two atoms. :errors collects the errors of the keep-alive
  stream. :renewal holds a promise, and each successful renewal delivers the current promise. To wait for the next renewal,
  put a new promise in :renewal."
  [test servers]
  (let [result! #(:result (jetcd/persist! servers #{} %))
        lease (.getID ^LeaseGrantResponse (result! #(.grant (.getLeaseClient ^Client %) ttl-s)))
        grant (result! #((:acquire holders/lock) % (str "kept-" lease) lease))
        renewer (jetcd/default-client test)
        renewal (atom (promise))
        errors (atom [])]
    ;; Reads a key first, so that the client logs in now. Otherwise, a slow login would delay the first renewal, and jetcd
    ;; abandons a lease if that renewal takes five seconds or more.
    @(.get (.getKVClient renewer) (.getKey ^LockResponse grant))
    (.keepAlive (.getLeaseClient renewer) lease
                (reify StreamObserver
                  (onNext [_ _response] (deliver @renewal true))
                  (onError [_ failure] (swap! errors conj (jetcd/error failure)))
                  (onCompleted [_] (swap! errors conj :given-up))))
    (db/await! test "a first renewal or its rejection" #(or (realized? @renewal) (seq @errors)))
    {:renewer renewer, :grant grant, :renewal renewal, :errors errors}))

(defn- inspect!
  "Waits up to half a TTL for another renewal, and then checks whether the lock is still held. Returns the two outcomes as
  :renewed? and :kept?, and the counts of the keep-alive stream's errors as :errors."
  [{:keys [grant renewal errors]} servers]
  {:renewed? (deref (reset! renewal (promise)) (* 500 ttl-s) false)
   :kept? ((:kept? holders/lock) servers grant)
   :errors (frequencies @errors)})

(defrecord Keeper [holder kept]
  client/Client
  (open! [this test node]
    (add-user! test)
    (let [opened (client/open! holder test node)]
      (assoc this :holder opened :kept (keep-lock! test (:servers opened)))))

  (invoke! [_ test op]
    (if (= :inspect (:f op))
      (assoc op :type :ok :value (inspect! kept (:servers holder)))
      (client/invoke! holder test op)))

  AutoCloseable
  (close [_]
    (Client/.close (:renewer kept))
    (client/close! holder)))

(defn checker
  "Checks that, at the end of the run, each thread still holds its dedicated lock, and the lock's lease is still being
  renewed."
  [_test history]
  (let [locks (keep #(when (= :inspect (:f %)) (:value %)) (history/completions history))]
    (checker/verdict (seq locks)
                     {:locks (count locks), :stream-errors (apply merge-with + (map :errors locks))}
                     {:lock-lost (remove #(and (:renewed? %) (:kept? %)) locks)})))

(defn workload
  "Returns the workload, which enables authentication on the servers."
  [{:keys [concurrency server-args] :as opts}]
  (let [locks (holders/workload holders/lock opts)]
    (assoc locks
           :client (->Keeper (:client locks) nil)
           :login login
           :user-added? (atom false)
           :operator-token (str (random-uuid) (random-uuid))
           :server-args (concat server-args ["--etcd-token-seconds" (str token-s)])
           :final-generator (repeat concurrency {:f :inspect})
           :checker (checker/compose {:holders (:checker locks), :renewals checker}))))

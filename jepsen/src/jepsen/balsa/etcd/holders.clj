(ns jepsen.balsa.etcd.holders
  "Workloads for etcd's Lock and Election services, through jetcd. An operation requests a lock with short deadlines, retries
  at other servers, repeats the call while holding the lock, and then releases the lock. Each operation uses a new lease. The
  TTL is long enough that the lease cannot expire during the operation."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.etcd.exclusion :as exclusion]
            [jepsen.balsa.etcd.jetcd :as jetcd]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.random :as random])
  (:import (io.etcd.jetcd Client KeyValue)
           (io.etcd.jetcd.election CampaignResponse)
           (io.etcd.jetcd.kv GetResponse)
           (io.etcd.jetcd.lease LeaseGrantResponse)
           (io.etcd.jetcd.lock LockResponse)
           (java.lang AutoCloseable)))

(def ^:private ttl-s 3600)
(def ^:private attempts-max 6)

(def lock
  "The functions that use etcd's Lock service. :acquire and :release send the requests. :revision and :kept? take the
  response of a successful :acquire: :revision returns its revision, and :kept? queries whether the lock is still held."
  {:acquire (fn [^Client client lock-name lease] (.lock (.getLockClient client) (jetcd/->bytes lock-name) lease))
   :release (fn [^Client client ^LockResponse grant] (.unlock (.getLockClient client) (.getKey grant)))
   :revision (fn [^LockResponse grant] (.getRevision (.getHeader grant)))
   :kept? (fn [servers ^LockResponse grant]
            (let [{:keys [result]} (jetcd/persist! servers #{} #(.get (.getKVClient ^Client %) (.getKey grant)))]
              ;; Compares the create revision, because the key's existence proves nothing: if the key had been deleted, a
              ;; repeated call would have recreated it at the end of the queue.
              (boolean (some #(<= (.getCreateRevision ^KeyValue %) (.getRevision (.getHeader grant)))
                             (.getKvs ^GetResponse result)))))})

(def election
  "Functions for the Election service, with the same keys as `lock`."
  {:acquire (fn [^Client client election-name lease]
              (.campaign (.getElectionClient client) (jetcd/->bytes election-name) lease (jetcd/->bytes "candidate")))
   :release (fn [^Client client ^CampaignResponse grant] (.resign (.getElectionClient client) (.getLeader grant)))
   :revision (fn [^CampaignResponse grant] (.getRevision (.getLeader grant)))
   :kept? (fn [servers ^CampaignResponse grant]
            (let [proclaim #(.proclaim (.getElectionClient ^Client %) (.getLeader grant) (jetcd/->bytes "leader"))]
              (nil? (:error (jetcd/persist! servers #{:notleaderexception} proclaim)))))})

(defn- acquire!
  "Sends the request until it succeeds, at most attempts-max times. Each attempt has a random short deadline. Returns a map:
  :grant is the successful response, if any, and :abandoned lists the errors of the failed attempts."
  [servers request]
  (loop [abandoned []]
    (let [{:keys [result error]} (jetcd/call! servers (random/one-of [10 50 200 200 700]) request)]
      (cond
        result {:grant result, :abandoned abandoned}
        (< (inc (count abandoned)) attempts-max) (recur (conj abandoned error))
        :else {:abandoned (conj abandoned error)}))))

(defn- repeat-call!
  "Switches to the next server, and repeats the request zero to two times. The deadlines are 2 to 20 ms, about as long as a
  commit takes, so that some calls time out while the server is processing them. Returns the number of failed calls."
  [servers request]
  (jetcd/next-server! servers)
  (count (filterv :error (repeatedly (random/below 3) #(jetcd/call! servers (random/between 2 20) request)))))

(defn- hold!
  "Holds a granted lock for a while, and releases it. Returns the interval in which the lock was held (:from, :to), the
  grant's :revision, the number of repeated calls that failed (:repeated), and whether the servers still considered the lock
  held just before its release (:kept?)."
  [{:keys [release revision kept?]} servers request {:keys [grant abandoned]}]
  (let [from (history/now)
        repeated (repeat-call! servers request)]
    ;; If an earlier attempt failed, sometimes holds the lock for up to three seconds. That attempt may be pending at a
    ;; paused server. The longer hold gives the attempt time to take effect before the release.
    (Thread/sleep (long (random/below (if (and (seq abandoned) (zero? (random/below 8))) 3000 60))))
    (let [held {:from from, :revision (revision grant), :repeated repeated, :kept? (kept? servers grant), :to (history/now)}]
      (jetcd/call! servers #(release % grant))
      held)))

(defrecord Holder [service servers]
  client/Client
  (open! [this test node]
    (assoc this :servers (jetcd/servers test node)))

  (invoke! [_ _test {lock-name :value :as op}]
    (let [{:keys [result]} (jetcd/persist! servers #{} #(.grant (.getLeaseClient ^Client %) ttl-s))
          lease (.getID ^LeaseGrantResponse result)
          request #((:acquire service) % lock-name lease)
          {:keys [grant abandoned] :as attempts} (acquire! servers request)
          held (when grant (hold! service servers request attempts))]
      (jetcd/persist! servers #{:requested-lease-not-found} #(.revoke (.getLeaseClient ^Client %) lease))
      (cond-> (assoc op :lease lease :abandoned abandoned)
        held (assoc :type :ok :held held)
        (not held) (assoc :type :fail :error (peek abandoned)))))

  AutoCloseable
  (close [_] (jetcd/close! servers)))

(defn workload
  "Returns a workload whose clients compete for a few locks or elections of the given service."
  [service _opts]
  {:client (->Holder service nil)
   :generator (fn [_test _ctx] {:f :hold, :value (random/one-of ["a" "b" "c" "d" "e"])})
   :enough exclusion/checker
   :early-checker exclusion/checker
   :checker (checker/compose {:exclusion exclusion/checker})})

(ns jepsen.balsa.lock
  "The lock and election workloads. Clients acquire a lock, hold it briefly, and write with its fencing token. One holder in
  five pauses for longer than the lease's TTL, and then still writes. Once a later holder has written, an earlier holder's
  writes must fail.

  The election workload differs from the lock workload in two ways. Candidates keep a queue entry alive instead of waiting in
  one long request. Candidates also publish their identity."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.spans :as spans]))

(def ^:private ttl-ms 2000)
(def ^:private waits-max 4)

(defn- path
  "Returns the request path for a lock."
  [lock query]
  (str "/v1/locks/" lock "?timeout=" kv/*timeout-ms* "ms" query))

(defn- take-turn!
  "Acquires the lock with a single request, which waits up to a second if the lock is held. Returns the fencing token, or
  throws if the request fails."
  [server lock _me]
  (:fence (kv/request! server "POST" (path lock "&wait=1s") {:body {:ttl (str ttl-ms "ms")}})))

(defn- keep-alive!
  "Renews the lease."
  [server lease]
  (kv/request! server "POST" (str "/v1/leases/" lease "/keepalive") {}))

(defn- stand!
  "Joins the lock's queue, and renews the entry until the lock is granted. Returns the fencing token. Throws if the lock is
  still held by another client after waits-max polls of 500 ms each."
  [server lock me]
  (let [{:keys [fence lease]} (kv/request! server "POST" (path lock "&queue") {:body {:ttl (str ttl-ms "ms"), :value me}})]
    (loop [waits waits-max]
      (if (or fence
              (try
                (kv/request! server "GET" (str "/v1/locks/" lock "?wait=500ms&place=" lease) {})
                (catch clojure.lang.ExceptionInfo late
                  (when (or (not= :lock_held (:error (ex-data late))) (= 1 waits))
                    (throw late)))))
        (or fence lease)
        (do (keep-alive! server lease)
            (recur (dec waits)))))))

(defn- write-under!
  "Makes a write that is conditional on the fencing token. Returns the write's revision, or an error keyword on failure."
  [server lock fence]
  (try
    (:modRevision (kv/request! server "PUT" (str "/v1/kv/under-" lock)
                               {:body fence, :headers {"If-Fence" (str lock "=" fence)}}))
    (catch clojure.lang.ExceptionInfo failure
      (:error (ex-data failure)))))

(defn- hold!
  "Acquires the lock, writes while holding it, and releases it."
  [server acquire! {lock :value, :keys [process] :as op}]
  (let [asked (history/now)
        me (str "p" process)
        fence (acquire! server lock me)
        got (history/now)]
    (Thread/sleep (long (random/one-of [0 0 20 200 (* 3/2 ttl-ms)])))
    (let [writing (history/now)
          writes (vec (repeatedly 2 #(write-under! server lock fence)))
          gave (history/now)]
      (client/with-errors nil (kv/request! server "DELETE" (path lock (str "&fence=" fence)) {}))
      (assoc op :type :ok :value [lock fence] :me me :asked asked :got got :writing writing :gave gave :writes writes))))

(defn- step-down!
  "Asks the current holder to step down, and then tries to renew that holder's lease. The renewal must fail. The holders in
  this workload ignore step-down requests."
  [server {lock :value, :as op}]
  (let [{:keys [fence]} (kv/request! server "GET" (path lock "") {})]
    (kv/request! server "POST" (str "/v1/step-down?name=" lock "&fence=" fence "&timeout=" kv/*timeout-ms* "ms") {})
    (assoc op :type :ok :value [lock fence] :renewed (:lease (client/with-errors nil (keep-alive! server fence))))))

(defrecord LockClient [server acquire!]
  client/Client
  (open! [client test node]
    (assoc client :server (db/url test node)))

  (invoke! [_ _test {lock :value, :keys [f] :as op}]
    (case f
      :hold (hold! server acquire! op)
      :step-down (step-down! server op)
      :who (let [asked (history/now)
                 {:keys [fence value error]} (client/with-errors nil (kv/request! server "GET" (path lock "") {}))
                 op (assoc op :asked asked :got (history/now))]
             (cond
               fence (assoc op :type :ok :value [lock fence value])
               (#{:not_held} error) (assoc op :type :ok :value [lock nil nil])
               :else (assoc op :type :fail :error error))))))

(defn- pairs-wrong
  "Returns the adjacent pairs [a b] of coll for which (wrong? a b) is true."
  [wrong? coll]
  (filter (fn [[a b]] (wrong? a b)) (partition 2 1 coll)))

(defn- believed-until
  "Returns the time until which a holder may assume that it holds the lock. This is the earlier of two times: the time of the
  lock request plus two thirds of the TTL, and the time at which the holder started to release the lock."
  [{:keys [asked gave]}]
  (min gave (+ asked (* 2/3 ttl-ms 1000000))))

(defn- certain-until
  "Returns the time until which a lock was certainly held. This is at least believed-until. If a write succeeded, it is also
  at least the time at which the holder started writing, because the lock must still have been held then."
  [{:keys [writes writing] :as hold}]
  (cond-> (believed-until hold)
    (and writing (some number? writes)) (max writing)))

(defn- looks-while-held
  "Finds the :who queries that began and ended while their lock was certainly held. Returns [query hold] pairs, where `hold`
  is the operation that held the lock."
  [holds looks]
  (let [by-start (update-vals (group-by (comp first :value) holds) #(into (sorted-map) (map (juxt :got identity)) %))]
    (for [{[lock] :value, :keys [asked got] :as look} looks
          :when (and asked (by-start lock))
          :let [[_ hold] (first (rsubseq (by-start lock) < asked))]
          :when (and hold (< got (certain-until hold)))]
      [look hold])))

(defn- judge
  "Checks one lock, and returns a map from each kind of anomaly to its occurrences. `holds` are the lock's successful :hold
  operations, and `looks` are its :who operations, which query the current holder."
  [holds looks]
  (let [effects (for [{[_ fence] :value, :keys [writes]} holds, revision writes :when (number? revision)] [revision fence])
        fence (comp second :value)
        who (into {} (map (juxt fence :me)) holds)]
    {:late-writes (pairs-wrong (fn [[_ a] [_ b]] (< b a)) (sort effects))
     :held-by-two (concat (pairs-wrong #(= (fence %1) (fence %2)) (sort-by fence holds))
                          (spans/crowds 1 (for [{:keys [got] :as hold} holds :when (< got (believed-until hold))]
                                            [got (believed-until hold) hold])))
     :gone-back (pairs-wrong #(and (< (:index %1) (:index (:invoked %2))) (< (fence %2) (fence %1)))
                             (sort-by :index (filter fence looks)))
     :holder-denied (remove (fn [[look hold]] (= (fence look) (fence hold))) (looks-while-held holds looks))
     :another (filter (fn [{[_ fence me] :value}] (and (seq me) (who fence) (not= me (who fence)))) looks)}))

(defn check-locks
  "Checks each lock separately. Without anomalies, the result is valid if two things happened: a write with an outdated
  fencing token was rejected, and a lock was queried while it was certainly held. Otherwise, the result is :unknown."
  [_test history]
  (let [done (filter #(= :ok (:type %)) (history/completions history))
        lock (comp first :value)
        {holds :hold, looks :who, moves :step-down} (group-by :f done)
        judged (for [name (distinct (map lock holds))]
                 (judge (filter #(= name (lock %)) holds) (filter #(= name (lock %)) looks)))
        refused (count (filter #{:fence_lost} (mapcat :writes holds)))
        queried (count (looks-while-held holds looks))]
    (checker/verdict (and (pos? refused) (pos? queried))
                     {:held (count holds), :late-writes-refused refused, :queries-while-held queried
                      :step-downs (count moves)}
                     (apply merge-with concat {:renewed-after-step-down (filter :renewed moves)} judged))))

(defn- generator
  "Generates operations on two locks: mostly acquisitions, and occasionally a step-down request or a query for the holder."
  [_test _ctx]
  {:f (random/one-of [:hold :hold :hold :hold :hold :who :who :step-down]), :value (random/one-of ["a" "b"])})

(defn- contest
  "Returns a workload whose clients acquire their locks with acquire!."
  [acquire!]
  {:client (->LockClient nil acquire!)
   :generator generator
   :enough check-locks
   :early-checker check-locks
   :checker (checker/compose {:locks check-locks})})

(defn workload
  "Returns the lock workload, in which clients wait for a lock within one request."
  [_opts]
  (contest take-turn!))

(defn election
  "Returns the election workload, in which candidates keep an entry in the lock's queue."
  [_opts]
  (contest stand!))

(ns jepsen.balsa.recipes.read-write-lock
  "The workload for the Java client's DistributedReadWriteLock. The :key of a grant (an acquisition) is a writer's fencing
  token, or the key that a reader has created in the store."
  (:require [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.recipes.exclusion :as exclusion]
            [jepsen.balsa.recipes.holding :as holding]
            [jepsen.balsa.recipes.lock :as lock]
            [jepsen.balsa.recipes.semaphore :as semaphore]
            [jepsen.balsa.spans :as spans]))

(def ^:private settings
  "The recipe's settings. :permits is the number of holders that holding/final-phases uses to block the other clients. It
  does not limit the number of readers."
  {:recipe :read-write-lock, :resource "index", :permits 1, :ttl-ms 5000, :clients 4})

(defn- writer?
  "Returns whether a grant's key belongs to a writer."
  [grant-key]
  (number? grant-key))

(defn- read?
  "Returns whether an operation acquires the read lock instead of the write lock. The choice is random, except in the final
  phases. There, the client that gets a [:holding …] fault is a reader, and all other clients are writers that must wait for
  it."
  [{:keys [final?], [stage] :fault}]
  (if final? (= :holding stage) (pos? (random/below 3))))

(defn- entries
  "Returns the fencing token of the client at the head of the lock's queue, if any, and the keys of the readers."
  [server]
  (into (lock/holders server) (map :key) (:items (kv/page server "rwlocks/index/" 1000))))

(defn- effects
  "Returns [first-revision last-revision key] for the span of revisions in which a grant certainly existed, or nil. A
  writer's span runs from its first to its last successful write. The fencing token is also a revision, but it is too early
  for the start: a writer receives its token first, and then waits for the readers to finish."
  [{:keys [key writes] :as hold}]
  (if (writer? key)
    (when-let [revisions (seq (keep :revision writes))]
      [(apply min revisions) (apply max revisions) key])
    (semaphore/effects hold)))

(defn- simultaneous
  "Returns the groups of grants that overlapped in time, according to when each client considered its own grant alive."
  [holds]
  (spans/crowds 1 (map exclusion/certain-time (filter exclusion/confirmed? holds))))

(defn- anomalies
  "Returns the anomalies. A writer's grant must not overlap any other grant, either in real time or in its span of
  revisions. The fencing tokens of successive writers must not decrease."
  [{:keys [holds]}]
  (assoc (lock/anomalies {:holds (filter (comp writer? :key) holds)})
         :writer-not-alone (filter #(some writer? %) (simultaneous holds))
         :writer-effects-overlap (filter #(some writer? %) (spans/crowds 1 (keep effects holds)))))

(defn check-read-write-lock
  "Checks the history of a read-write lock. A history without anomalies is valid only if readers held the lock simultaneously
  at least once, and a writer held it at least once. Otherwise, the result is :unknown."
  [_test history]
  (let [holds (filter exclusion/confirmed? (history/completions history))
        figures {:shared (count (simultaneous (remove (comp writer? :key) holds)))
                 :writers (count (filter (comp writer? :key) holds))}]
    (-> (exclusion/check (assoc settings :permits Long/MAX_VALUE) anomalies history)
        (merge figures)
        (update :valid? #(if (and % (some zero? (vals figures))) :unknown %)))))

(defn workload
  "Returns the workload, in which readers and writers compete for one lock."
  [opts]
  (holding/workload (assoc settings :check check-read-write-lock :granted entries :entries entries :read? read?) opts))

(ns jepsen.balsa.recipes.read-write-lock
  "The workload for the Java client's DistributedReadWriteLock. The :key of a grant (an acquisition) depends on the holder.
  For a writer, it is the fencing token. For a reader, it is the key that the reader created in the store."
  (:require [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.recipes.exclusion :as exclusion]
            [jepsen.balsa.recipes.holding :as holding]
            [jepsen.balsa.recipes.lock :as lock]
            [jepsen.balsa.recipes.semaphore :as semaphore]
            [jepsen.balsa.spans :as spans]))

(def ^:private settings
  "The recipe's settings. :permits does not limit the number of readers. It only tells holding/final-phases how many holders
  are needed to block the other clients."
  {:recipe :read-write-lock, :resource "index", :permits 1, :ttl-ms 5000, :clients 4})

(defn- writer?
  "Returns whether a grant's key belongs to a writer."
  [grant-key]
  (number? grant-key))

(defn- read?
  "Returns whether an operation acquires the read lock instead of the write lock. The choice is random, except in the final
  phases. In those phases, the client with a [:holding …] fault is a reader. All other clients are writers, and must wait for
  that reader."
  [{:keys [final?], [stage] :fault}]
  (if final? (= :holding stage) (pos? (random/below 3))))

(defn- entries
  "Returns a vector of the readers' keys. If the lock's queue is not empty, the vector starts with the fencing token of the
  first client in the queue."
  [server]
  (into (lock/holders server) (map :key) (:items (kv/page server "rwlocks/index/" 1000))))

(defn- effects
  "Returns [first-revision last-revision key] for the span of revisions in which a grant certainly existed. A writer's span
  runs from its first to its last successful write. Returns nil for a writer without a successful write. The fencing token is
  also a revision, but the span cannot start there: a writer receives its token first, and then waits for the readers to
  finish."
  [{:keys [key writes] :as hold}]
  (if (writer? key)
    (when-let [revisions (seq (keep :revision writes))]
      [(apply min revisions) (apply max revisions) key])
    (semaphore/effects hold)))

(defn- simultaneous
  "Returns the groups of grants that overlapped in time. Each group is a vector of the grants' keys. A grant counts only for
  the interval in which its client certainly considered it alive."
  [holds]
  (spans/crowds 1 (map exclusion/certain-time (filter exclusion/confirmed? holds))))

(defn- anomalies
  "Returns a map from each kind of anomaly to its cases. A writer's grant must not overlap any other grant, either in real
  time or in revisions. The fencing tokens of successive writers must not decrease."
  [{:keys [holds]}]
  (assoc (lock/anomalies {:holds (filter (comp writer? :key) holds)})
         :writer-not-alone (filter #(some writer? %) (simultaneous holds))
         :writer-effects-overlap (filter #(some writer? %) (spans/crowds 1 (keep effects holds)))))

(defn check-read-write-lock
  "Checks the history of a read-write lock. A history without anomalies is :unknown if two readers never held the lock
  simultaneously, or if no writer ever held the lock. In all other cases, exclusion/check decides the verdict."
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

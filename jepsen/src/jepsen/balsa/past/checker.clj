(ns jepsen.balsa.past.checker
  "Checks reads of past revisions. The values of successful operations are:

    :write   {:writes {\"a\" \"7\", \"b\" nil}, :revision 12, :changed [\"a\"]}         nil deletes
    :read    {:key \"a\", :revision 15, :found [12 \"7\"]}                           a version is [revision value]
    :replay  {:from 10, :before {key version}, :to 15, :after {key version}, :changes [[revision key value previous]]}

  A replay lists all keys at two revisions, and watches the changes in between. A replay that has a :node reads the complete
  history from that server. The checker uses the acknowledged writes and all observed versions to build a timeline for each
  key. Every read must agree with its key's timeline. If a write's outcome is unknown, the timeline includes the write only
  if a read or a replay observed it."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.history :as history]))

(def ^:private replayed-min "A run with fewer replayed changes is inconclusive." 200)

(defn- values-of
  "Returns the values of the successful operations whose :f is f. Adds the operation's :index to each value."
  [ops f]
  (for [op ops :when (= [f :ok] [(:f op) (:type op)])]
    (assoc (:value op) :index (:index op))))

(defn- acknowledged
  "Returns the acknowledged changes as [revision key value]."
  [ops]
  (for [{:keys [revision writes changed]} (values-of ops :write), key changed]
    [revision key (writes key)]))

(defn- observations
  "Returns every observed state of a key, as a map of :key, :revision and :found. Each read yields one observation, and each
  listing yields one observation per key. If a key in `keys-written` is missing from a listing, its observation has nil as
  :found."
  [ops keys-written]
  (concat (values-of ops :read)
          (for [{:keys [from before to after index]} (values-of ops :replay)
                [revision state] [[from before] [to after]]
                key (into keys-written (keys state))]
            {:key key, :revision revision, :found (state key), :index index})))

(defn- attempted
  "Returns the [key value] pairs of the writes whose outcome is unknown."
  [ops]
  (set (mapcat (comp :writes :value) (filter #(= [:write :info] [(:f %) (:type %)]) ops))))

(defn- timelines
  "Returns a map from each key to its timeline. A timeline is a sorted map from revision to value."
  [changes]
  (reduce (fn [all [revision key value]] (update all key (fnil assoc (sorted-map)) revision value)) {} changes))

(defn- wrong-read
  "Compares an observation with its key's timeline. Returns nil if they agree, and otherwise the observation with the
  :expected version added. The timeline is complete up to the revision `complete-to`. At later revisions, a missing key is
  also accepted if a delete of that key had an unknown outcome."
  [timelines unknown complete-to {:keys [key revision found] :as observation}]
  (let [[at value] (first (rsubseq (timelines key (sorted-map)) <= revision))
        expected (when value [at value])]
    (when-not (or (= expected found)
                  (and (nil? found) (< complete-to revision) (unknown [key nil])))
      (assoc observation :expected expected))))

(defn- apply-change
  "Applies a watched change to :state, a map from key to version. Ends the reduction with a :problem in four cases: the
  change is out of order, its previous version is wrong, it deletes a missing key, or its key has already changed in the same
  revision."
  [{:keys [state last-revision]} [revision key value previous :as change]]
  (cond
    (< revision last-revision) (reduced {:problem :out-of-order, :change change})
    (or (not= previous (state key)) (not (or value previous)) (= revision (first previous)))
    (reduced {:problem :wrong-previous, :change change, :expected (state key)})
    :else {:state (if value (assoc state key [revision value]) (dissoc state key)), :last-revision revision}))

(defn- wrong-replay
  "Returns a map that names a replay's :problem, or nil if the replay is correct. In a correct replay, :to is not before
  :from, the changes are in order and report the right previous versions, no known change is missing, and applying the
  changes to the first listing yields the second listing."
  [timelines {:keys [from before to after changes index]}]
  (let [{:keys [state problem] :as result} (reduce apply-change {:state before, :last-revision (inc from)} changes)
        watched (set (map #(subvec % 0 3) changes))
        missed (for [[key timeline] timelines
                     [revision value] (subseq timeline > from <= to)
                     :when (not (watched [revision key value]))]
                 [revision key value])]
    (some-> (cond
              (< to from) {:problem :pinned-in-the-past}
              problem result
              (seq missed) {:problem :missed-change, :change (first missed)}
              (not= state after) {:problem :different-listing, :replayed state, :listed after})
            (assoc :index index, :from from, :to to))))

(defn- lost?
  "Returns whether an operation failed because its revision was unavailable or history was off. Both are anomalies, because
  the workload turns history on and reads only revisions that must still exist. However, a stale read may find that history
  is off, because its server may not yet have applied the command to enable history."
  [{:keys [error value]}]
  (or (#{:compacted :future_revision} error)
      (and (= :history_off error) (not= "stale" (:consistency value)))))

(defn enough
  "Returns a checker result that is valid if at least replayed-min changes have been replayed, and :unknown otherwise."
  [_test history]
  (let [replayed (transduce (map (comp count :changes)) + (values-of history :replay))]
    {:valid? (if (<= replayed-min replayed) true :unknown)
     :changes-replayed replayed}))

(defn check
  "Checks a history, which may be incomplete. Without anomalies, the result is valid if at least replayed-min changes were
  replayed and the store's complete history was replayed from every server. Otherwise, the result is :unknown."
  [{:keys [nodes] :as test} history]
  (let [ops (history/completions history)
        replays (values-of ops :replay)
        complete (filter :node replays)
        written (set (acknowledged ops))
        unknown (attempted ops)
        reads (observations ops (set (map second written)))
        changes (-> written
                    (into (for [{:keys [changes]} replays, change changes] (subvec change 0 3)))
                    (into (for [{:keys [key], [revision value] :found} reads :when revision] [revision key value])))
        timelines (timelines changes)
        complete-to (reduce max 0 (map :to complete))
        {:keys [valid?] :as figures} (enough test history)]
    (checker/verdict
     (and (true? valid?) (= (set nodes) (set (map :node complete))))
     (assoc (dissoc figures :valid?) :observations (count reads), :complete-replays (mapv :node complete))
     {:wrong-reads (keep #(wrong-read timelines unknown complete-to %) reads)
      :wrong-replays (keep #(wrong-replay timelines %) replays)
      :never-written (remove (fn [[_ key value :as change]] (or (written change) (unknown [key value]))) changes)
      :contradictions (filter next (vals (group-by #(subvec % 0 2) changes)))
      :applied-twice (filter next (vals (group-by peek (filter peek changes))))
      :history-lost (map #(select-keys % [:index :f :value :error]) (filter lost? ops))})))

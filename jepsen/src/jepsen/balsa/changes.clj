(ns jepsen.balsa.changes
  "Checks the changes that watchers receive. If a change matches a watcher's selectors, the watcher must receive it exactly
  once and in order. The changes of one revision must arrive together. The expected changes are the acknowledged writes plus
  all changes that any watcher received. A watcher's events are recorded as steps, such as [:changes revision {…}]; see
  jepsen.balsa.watch/steps."
  (:require [clojure.string :as str]
            [jepsen.balsa.history :as history]))

(def ^:private told-min
  "A run is conclusive only if the watchers together received the changes of at least this many revisions."
  50)

(defn- written
  "Returns the [key value] pairs that a call attempts to write."
  [{:keys [f key value then]}]
  (case f
    :put [[key value]]
    :txn (for [{{:keys [key value]} :put} then :when key] [key value])
    nil))

(defn- changes-of
  "Returns the changes that an acknowledged call made, each as [revision key value]."
  [{:keys [type key conflict deleted revision succeeded] :as call}]
  (when (and (= :ok type) (not conflict) (not (false? succeeded)))
    (concat (for [[key value] (written call)] [revision key value])
            (when (= 1 deleted) [[revision key nil]]))))

(defn- refused
  "Returns the [key value] pairs that were sent in a rejected write and in no other write."
  [calls]
  (let [{refused true, others false} (group-by #(= :fail (:type %)) calls)]
    (reduce disj (set (mapcat written refused)) (mapcat written others))))

(defn- told
  "Returns the changes that a watcher's step reports, each as [revision key value]."
  [[what _ part]]
  (for [[key [revision value]] part :when (or value (not= :state what))]
    [revision key value]))

(defn- wanted?
  "Returns whether the key matches at least one of the watcher's selectors. An empty list of selectors matches every key."
  [selectors key]
  (or (empty? selectors)
      (some (fn [selector]
              (let [[kind text] (str/split selector #"=")]
                (if (= "key" kind) (= text key) (str/starts-with? key text))))
            selectors)))

(defn- wanted
  "Restricts the changes of each revision to the keys that match the selectors, and omits revisions that have no matching
  change."
  [selectors changes]
  (for [[revision by-key] changes
        :let [by-key (into {} (filter #(wanted? selectors (key %))) by-key)]
        :when (seq by-key)]
    [revision by-key]))

(defn- state-wrong
  "Checks a :state step, which lists the keys that exist at a revision. Returns a [key {:seen-at revision, :newest revision}]
  pair for each selected key that the step omits or lists with the wrong version. The step may omit a key if the key was
  deleted, or if an attempt to delete the key had an unknown outcome."
  [{:keys [by-key maybe-deleted]} selectors revision part]
  (for [[key versions] by-key
        :let [[newest value] (first (rsubseq versions <= revision))
              [seen-at] (part key)]
        :when (and newest
                   (wanted? selectors key)
                   (not= newest seen-at)
                   (not (and (nil? seen-at) (or (nil? value) (maybe-deleted key)))))]
    [key {:seen-at seen-at, :newest newest}]))

(defn- judge-step
  "Returns the anomaly in a watcher's step, or nil. `after` is the revision of the watcher's previous step, or nil if the
  watcher has just started or restarted. If `after` is nil, the step's revision must be at least `known`. `known` is the
  highest revision that any successful call had reported before the watch operation began."
  [{:keys [by-revision] :as happened} selectors after known [what revision part]]
  (let [missed (when after (wanted selectors (subseq by-revision > after < revision)))
        now (get by-revision revision)
        unsaid (when (and after (= :progress what)) (when (< after revision) (wanted selectors {revision now})))]
    (cond
      (#{:anew :compacted} what) nil
      (= :torn what) :torn
      (and after (< revision after)) :went-back
      (and after (= :changes what) (= revision after)) :repeated
      (and (nil? after) (< revision known)) :began-in-the-past
      (seq missed) [:missed (first missed)]
      (seq unsaid) [:missed (first unsaid)]
      (= :changes what) (let [all (second (first (wanted selectors {revision now})))]
                          (when (not= all (update-vals part second)) [:in-part all]))
      (= :state what) (when-let [wrong (seq (state-wrong happened selectors revision part))]
                        [:another-state (vec (take 3 wrong))]))))

(defn- judge-watcher
  "Returns the first anomaly in one watcher's operations, or nil. The operations must be in order."
  [happened known-before ops]
  (let [steps (for [{{:keys [steps selectors watcher]} :value, :keys [index invoked]} ops, step steps]
                {:watcher watcher, :index index, :selectors selectors, :step step, :began (:time invoked)})]
    (:wrong (reduce (fn [{:keys [after]} {:keys [step selectors began] :as at}]
                      (if-let [wrong (judge-step happened selectors after (if after 0 (known-before began)) step)]
                        (reduced {:wrong (assoc (dissoc at :began) :after after, :why wrong)})
                        {:after (second step)}))
                    {} steps))))

(defn- known-before
  "Returns a function of a time t. The function returns the highest revision among the successful calls that ended before t,
  or 0 if there are no such calls."
  [calls]
  (let [by-end (reduce (fn [by-end {:keys [end revision]}]
                         (assoc by-end end (max revision (if-let [[_ newest] (first (rseq by-end))] newest 0))))
                       (sorted-map)
                       (sort-by :end (filter #(and (= :ok (:type %)) (:revision %)) calls)))]
    (fn [time]
      (or (second (first (rsubseq by-end < time))) 0))))

(defn- watches
  "Returns the completed watch operations that have steps."
  [history]
  (filter #(and (= :watch (:f %)) (:steps (:value %))) (history/completions history)))

(defn told-enough
  "Returns a checker result whose :valid? is :unknown unless the watchers together received the changes of at least told-min
  revisions."
  [_test history]
  (let [changes (count (for [{{:keys [steps]} :value} (watches history), [what] steps :when (= :changes what)] what))]
    {:valid? (if (<= told-min changes) true :unknown)
     :revisions-told changes}))

(defn check
  "Compares each watcher's changes with the results of the writes, and with the changes of the other watchers."
  [test history]
  (let [calls (history/calls history)
        ops (watches history)
        steps (mapcat (comp :steps :value) ops)
        facts (distinct (concat (mapcat changes-of calls) (mapcat told steps)))
        contradictions (for [[_ facts] (group-by #(subvec % 0 2) facts) :when (next facts)] facts)
        refused (refused calls)
        happened {:by-revision (reduce (fn [all [revision key value]] (assoc-in all [revision key] value))
                                       (sorted-map) facts)
                  :by-key (reduce (fn [all [revision key value]]
                                    (update all key (fnil assoc (sorted-map)) revision value))
                                  {} facts)
                  :maybe-deleted (set (for [{:keys [f type value]} (history/completions history)
                                            :when (= [:delete :info] [f type])]
                                        value))}
        known-before (known-before calls)
        wrong (keep #(judge-watcher happened known-before (sort-by :index %))
                    (vals (group-by (comp :watcher :value) ops)))
        told-of-refused (filter (fn [[_ key value]] (refused [key value])) facts)
        behind (for [{:keys [error value]} ops :when (= :behind error)] (:watcher value))
        enough (told-enough test history)]
    (cond-> (assoc enough
                   :valid? (cond (or (seq wrong) (seq contradictions) (seq told-of-refused)) false
                                 (seq behind) :unknown
                                 :else (:valid? enough))
                   :watchers (count (distinct (map (comp :watcher :value) ops)))
                   :steps (frequencies (map first steps)))
      (seq wrong) (assoc :wrong (vec wrong))
      (seq contradictions) (assoc :contradictions (vec (take 3 contradictions)))
      (seq told-of-refused) (assoc :refused-but-told (vec (take 3 told-of-refused)))
      (seq behind) (assoc :behind (vec behind)))))

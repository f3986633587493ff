(ns jepsen.balsa.linearizable
  "Checks calls (see jepsen.balsa.kv) for linearizability with io.balsa.linearizability.LinearizabilityChecker. The
  simulation and `balsa verify` use the same checker. For each key, it runs Wing and Gong's search with Lowe's memoization.
  The revisions in the responses guide the search."
  (:require [jepsen.balsa.history :as history])
  (:import (io.balsa.linearizability CounterExample History LinearizabilityChecker
                                     LinearizabilityChecker$Verdict$Linearizable
                                     LinearizabilityChecker$Verdict$TooHard LinearizabilityChecker$Verdict$Violation
                                     Operation)
           (io.balsa.kv Command$Delete Command$Put Key KeyValue Outcome$Deleted Outcome$PreconditionFailed
                        Outcome$Written Precondition Precondition$ModRevision Query$Get QueryResult$One)
           (java.nio ByteBuffer)
           (java.util.function LongSupplier)))

(defn- bytes-of
  "Encodes a string as UTF-8, in a read-only buffer."
  ^ByteBuffer [^String text]
  (.asReadOnlyBuffer (ByteBuffer/wrap (.getBytes text "UTF-8"))))

(defn- precondition
  "Returns the condition of a write."
  ^Precondition [{:keys [if-match if-none-match]}]
  (cond
    if-match (Precondition$ModRevision. if-match)
    if-none-match Precondition/ABSENT
    :else Precondition/NONE))

(defn- invoke!
  "Adds the call's invocation to the checker's history, and returns the ID that the checker assigns to the call."
  [^History judged {:keys [f key value] :as call}]
  (let [key (Key/of ^String key)]
    (case f
      :get (.invoke judged 0 (Query$Get. key))
      :put (.invoke judged 0 (Command$Put. key (bytes-of value) (precondition call) false))
      :delete (.invoke judged 0 (Command$Delete. key (precondition call) false)))))

(defn- answer!
  "Adds the result of an :ok call to the checker's history."
  [^History judged id {:keys [f key found conflict deleted revision version create-revision mod-revision]}]
  (let [id (int id)]
    (cond
      (= :get f) (.ok judged id (QueryResult$One. revision
                                                  (when found
                                                    (KeyValue. (Key/of ^String key) (bytes-of found) version
                                                               create-revision mod-revision))))
      conflict (.ok judged id (Outcome$PreconditionFailed. revision mod-revision))
      (= :put f) (.ok judged id (Outcome$Written. revision version create-revision nil))
      :else (.ok judged id (Outcome$Deleted. revision deleted nil)))))

(defn- complete!
  "Adds the call's completion to the checker's history."
  [^History judged id {:keys [type] :as call}]
  (case type
    :ok (answer! judged id call)
    :fail (.fail judged id)
    :info (.info judged id)))

(defn- judged-history
  "Converts the calls to the checker's format. Returns a map with the :history and with :ids, an array of each call's ID in
  that history. If one call starts exactly when another ends, the two count as concurrent."
  [calls]
  (let [millis (volatile! 0)
        clock (reify LongSupplier (getAsLong [_] @millis))
        judged (if (some :key-revision? calls) (History/withKeyRevisionsOnly clock) (History. clock))
        events (sort (mapcat (fn [i {:keys [start end]}] [[start 0 i] [end 1 i]]) (range) calls))
        ids (int-array (count calls))]
    (doseq [[time ends i] events
            :let [call (nth calls i)]]
      (vreset! millis (quot time 1000000))
      (if (zero? ends)
        (aset ids i (int (invoke! judged call)))
        (complete! judged (aget ids i) call)))
    {:history judged, :ids ids}))

(defn- verdict
  "Returns the checker's verdict. steps-max overrides the default limit on the number of search states per key."
  ([calls] (LinearizabilityChecker/check ^History (:history (judged-history calls))))
  ([calls steps-max] (LinearizabilityChecker/check ^History (:history (judged-history calls)) (int steps-max))))

(defn- judged
  "Returns the calls to check: single-key gets, puts and deletes, except stale reads."
  [calls]
  (vec (filter #(and (#{:get :put :delete} (:f %)) (not= "stale" (:asked %))) calls)))

(defn check-calls
  "Checks the calls for linearizability."
  [calls]
  (let [calls (judged calls)
        verdict (verdict calls)]
    (condp instance? verdict
      LinearizabilityChecker$Verdict$Linearizable
      {:valid? true, :checked-calls-and-probes (count calls)}

      LinearizabilityChecker$Verdict$Violation
      {:valid? false, :checked-calls-and-probes (count calls),
       :why (.explanation ^LinearizabilityChecker$Verdict$Violation verdict)}

      LinearizabilityChecker$Verdict$TooHard
      {:valid? :unknown, :checked-calls-and-probes (count calls), :why (str "the search gave up: " verdict)})))

(def ^:private detours-max
  "Limits the search in wrong-already?, which runs while a test is in progress. For each key, the search may visit this many
  states, plus one for each call in the history. Violations that need a longer search are left to the final check."
  5000)

(defn counter-example
  "Takes calls that are not linearizable, and returns a small counterexample, or nil if none is found. The counterexample is
  a map. :answers lists a few calls whose responses contradict each other. :other-writes counts the other writes to the same
  keys up to that point in the history. The contradiction holds whether or not those writes took effect. See
  io.balsa.linearizability.CounterExample."
  [calls]
  (let [calls (judged calls)
        {:keys [history ids]} (judged-history calls)]
    (when-let [^CounterExample found (CounterExample/of ^History history)]
      (let [call-of (zipmap ids calls)]
        {:answers (mapv #(call-of (.id ^Operation %)) (.answers found))
         :other-writes (.otherWrites found)}))))

(defn- until
  "Returns the calls as they were known at the given time. Writes that were still in flight become :info. Reads that were
  still in flight are omitted, as are calls that started later."
  [time calls]
  (keep #(cond
           (< time (:start %)) nil
           (<= (:end %) time) %
           (= :get (:f %)) nil
           :else (assoc (select-keys % [:f :key :value :if-match :if-none-match :start :end]) :type :info))
        calls))

(defn wrong-already?
  "Returns true if a limited search finds that the calls up to the given time already violate linearizability, regardless of
  any later responses. `calls` must include the completion of every call that began by that time."
  [calls time]
  (let [calls (vec (until time (judged calls)))]
    (instance? LinearizabilityChecker$Verdict$Violation (verdict calls (+ (count calls) detours-max)))))

(defn checker
  "Checks all calls of a history. If the calls are not linearizable, adds a short :counter-example to the result."
  [_test history]
  (let [calls (history/calls history)
        {:keys [valid?] :as result} (check-calls calls)]
    (cond-> result
      (false? valid?) (assoc :counter-example (counter-example calls)))))

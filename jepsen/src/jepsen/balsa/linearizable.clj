(ns jepsen.balsa.linearizable
  "Whether a store that does one thing after the other could have given these answers. The judge is that of the simulation
  and of balsa verify: Wing and Gong's search with Lowe's memory, per key, helped by the revisions in the answers. See
  io.balsa.linearizability.LinearizabilityChecker."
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
  "A value as the store has it."
  ^ByteBuffer [^String text]
  (.asReadOnlyBuffer (ByteBuffer/wrap (.getBytes text "UTF-8"))))

(defn- precondition
  "The condition of a write."
  ^Precondition [{:keys [if-match if-none-match]}]
  (cond
    if-match (Precondition$ModRevision. if-match)
    if-none-match Precondition/ABSENT
    :else Precondition/NONE))

(defn- invoke!
  "Begins the call in the checker's history; returns its id there."
  [^History judged {:keys [f key value] :as call}]
  (let [key (Key/of ^String key)]
    (case f
      :get (.invoke judged 0 (Query$Get. key))
      :put (.invoke judged 0 (Command$Put. key (bytes-of value) (precondition call) false))
      :delete (.invoke judged 0 (Command$Delete. key (precondition call) false)))))

(defn- answer!
  "Gives the answer to a call that has one."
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
  "Ends the call in the checker's history."
  [^History judged id {:keys [type] :as call}]
  (case type
    :ok (answer! judged id call)
    :fail (.fail judged id)
    :info (.info judged id)))

(defn- judged-history
  "The calls as the checker has them, and the :ids of each call there: what began before something else ended was beside it."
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
  "Of the checker; it gives up after so many steps, if a number is given."
  ([calls] (LinearizabilityChecker/check ^History (:history (judged-history calls))))
  ([calls steps-max] (LinearizabilityChecker/check ^History (:history (judged-history calls)) (int steps-max))))

(defn- judged
  "Those of one key, but for reads that asked for less than the newest state."
  [calls]
  (vec (filter #(and (#{:get :put :delete} (:f %)) (not= "stale" (:asked %))) calls)))

(defn check-calls
  "Judges calls."
  [calls]
  (let [calls (judged calls)
        verdict (verdict calls)]
    (condp instance? verdict
      LinearizabilityChecker$Verdict$Linearizable
      {:valid? true, :calls (count calls)}

      LinearizabilityChecker$Verdict$Violation
      {:valid? false, :calls (count calls),
       :why (.explanation ^LinearizabilityChecker$Verdict$Violation verdict)}

      LinearizabilityChecker$Verdict$TooHard
      {:valid? :unknown, :calls (count calls), :why (str "the search gave up: " verdict)})))

(def ^:private detours-max
  "Of the search in a history that is not over, beyond a step for each call: it counts as wrong only if that is easy to see."
  5000)

(defn counter-example
  "Of calls that are not linearizable, the few :answers that contradict each other, and how many :other-writes there were of
  the same keys by then, which may have taken place or not. Nil when that is not easy to see. See
  io.balsa.linearizability.CounterExample."
  [calls]
  (let [calls (judged calls)
        {:keys [history ids]} (judged-history calls)]
    (when-let [^CounterExample found (CounterExample/of ^History history)]
      (let [call-of (zipmap ids calls)]
        {:answers (mapv #(call-of (.id ^Operation %)) (.answers found))
         :other-writes (.otherWrites found)}))))

(defn- until
  "The calls as they were at a time: what was under way had no answer yet, and a read without one says nothing."
  [time calls]
  (keep #(cond
           (< time (:start %)) nil
           (<= (:end %) time) %
           (= :get (:f %)) nil
           :else (assoc (select-keys % [:f :key :value :if-match :if-none-match :start :end]) :type :info))
        calls))

(defn wrong-already?
  "Whether no answer that is still to come can make the calls linearizable. Every call that began until this time must have
  ended."
  [calls time]
  (let [calls (vec (until time (judged calls)))]
    (instance? LinearizabilityChecker$Verdict$Violation (verdict calls (+ (count calls) detours-max)))))

(defn checker
  "Judges every call of a history, and says shortly what is wrong with them."
  [_test history]
  (let [calls (history/calls history)
        {:keys [valid?] :as result} (check-calls calls)]
    (cond-> result
      (false? valid?) (assoc :counter-example (counter-example calls)))))

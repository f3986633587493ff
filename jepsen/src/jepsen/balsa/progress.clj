(ns jepsen.balsa.progress
  "Describes a run on the console: each fault as it happens, and the verdict."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.history :as history]))

(defn log!
  "Prints the text, preceded by the seconds since the harness started. Does nothing unless the test has :progress? set."
  [{:keys [progress?]} text]
  (when progress?
    (print (format "%4d s  %s%n" (quot (history/now) 1000000000) text))
    (flush)))

(defn fault
  "Returns a line of text that describes a completed nemesis operation."
  [{:keys [f value error]}]
  (let [words #(if (keyword? %) (str/replace (name %) "-" " ") (str %))
        detail (cond
                 error (str "failed with " error)
                 (= :start-partition f) (str "cut " (str/join ", " (map #(str/join " -> " %) (second value))))
                 :else (str/join ", " (map words (remove nil? (flatten [value])))))]
    (cond-> (if (= :start f) "start the stopped servers" (words f))
      (seq detail) (str ": " detail))))

(def ^:private linearizable-workloads #{"register" "client-register" "batch" "lease-read" "member" "etcd-register"})

(defn- counted
  "Returns the number followed by the noun, in the plural unless the number is 1."
  [n noun]
  (str n " " noun (when (not= 1 n) "s")))

(defn verdict
  "Returns a sentence that states the result of a run. The sentence includes the seed, and the numbers of successful
  operations, faults and leader changes."
  [{:keys [workload faults seed]} {:keys [valid? evidence] :as results}]
  (let [subject (str "the history of " (counted (:successes evidence) (str "successful " workload " operation"))
                     ", " (counted (:faults evidence) "fault")
                     (when (seq faults) (str " (" (str/join ", " (map name (keys faults))) ")"))
                     " and " (counted (:leader-changes evidence) "leader change"))
        checks (str/join ", " (sort (for [[check result] results :when (= valid? (:valid? result))] (name check))))]
    (str (case valid?
           true (str "Valid: " subject (if (linearizable-workloads workload) " is linearizable" " has no anomalies"))
           false (str "INVALID: " subject " fails these checks: " checks)
           (str "Unknown: " subject " leaves these checks inconclusive: " checks))
         " (--seed " seed ").")))

(defn- remedy
  "Returns advice for a run that has too little evidence, or nil if the run was aborted or a fault failed."
  [{:keys [successes-min] :or {successes-min 0}} {:keys [stats evidence faults]}]
  (cond
    (or (:cut-short faults) (:errors faults)) nil
    ;; That minimum grows with the time limit.
    (< (:successes evidence) successes-min) "The machine may be too busy for this load. Stop other work, or lower --rate."
    (some #{:unknown} (map :valid? [stats evidence faults])) "The run was too short for this machine. Raise --time-limit."))

(defn reasons
  "Returns the lines that explain an inconclusive run: one for each inconclusive check, and then what to do."
  [test {:keys [valid?] :as results}]
  (when (= :unknown valid?)
    (concat (for [[check result] (sort-by key results) :when (= :unknown (:valid? result))]
              (str "  " (name check) ": " (or (:why result) (pr-str (dissoc result :valid?)))))
            (some-> (remedy test results) vector))))

(defn counts
  "Returns sentences that state how often each fault took effect, how many calls had no result and why, and how many batches
  the servers served."
  [{:keys [batches], {:keys [by-fault faults]} :evidence, {{:keys [total fail info]} :calls} :errors}]
  (let [unfinished (+ fail info)]
    (cond-> []
      (seq by-fault) (conj (str "Faults that took effect: "
                                (str/join ", " (for [[kind n] by-fault] (str (name kind) " " n))) "."))
      (pos? unfinished) (conj (str "Calls without a result: " unfinished " of " total
                                   " (" fail " not applied, " info " with an unknown outcome)."
                                   " An operation can make several calls."))
      (and (pos? unfinished) (pos? faults))
      (conj "That is expected under faults: clients keep calling servers that are down, cut off or without a leader.")
      batches (conj (str "Batches served: at least " (:count batches) ".")))))

(defn periods
  "Returns a sentence for the liveness checker and one for the attribution checker, with the number of periods that it
  evaluated. Omits a checker that evaluated none, as is usual in a short run."
  [results]
  (for [[checker subject] [[:liveness "that a healthy majority serves requests"]
                           [:attribution "that the health report names the faulty servers"]]
        :let [n (:judged (checker results) 0)]
        :when (pos? n)]
    (str "Checked in " (counted n "period") " " subject ".")))

(defn files
  "Returns one line for each report file of the run, with the file's path."
  [{:keys [dir]}]
  (for [[label file-name] [["Results:  " "results.edn"] ["Timeline: " "timeline.html"] ["Plots:    " "perf.svg"]]
        :let [file (io/file dir file-name)]
        :when (.isFile file)]
    (str label file)))

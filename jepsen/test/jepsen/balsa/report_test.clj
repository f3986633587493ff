(ns jepsen.balsa.report-test
  "Tests the reports of a run: availability, plots, the timeline, and the web server that shows them."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [deftest is]]
            [jepsen.balsa.availability :as availability]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.perf :as perf]
            [jepsen.balsa.serve :as serve]
            [jepsen.balsa.timeline :as timeline])
  (:import (java.nio.file Files)
           (java.nio.file.attribute FileAttribute)))

(defn- at
  "Returns the record with its :time set to this many milliseconds."
  [ms op]
  (assoc op :time (* ms 1000000)))

(def ^:private run
  "A history with a kill from 100 to 300 ms, and four probes. Two probes succeed, at 10 and 500 ms. One has an unknown
  outcome, and one never completes."
  (map-indexed #(assoc %2 :index %1)
               [(at 5 {:process 3, :type :invoke, :f :probe})
                (at 10 {:process 3, :type :ok, :f :probe})
                (at 90 {:process 3, :type :invoke, :f :probe})
                (at 99 {:process :nemesis, :type :info, :fault :kill, :f :kill})
                (at 100 {:process :nemesis, :type :info, :fault :kill, :f :kill, :done? true, :value ["<n1>"]})
                (at 200 {:process 3, :type :info, :f :probe, :error :lost})
                (at 250 {:process 4, :type :invoke, :f :probe})
                (at 290 {:process :nemesis, :type :info, :fault :kill, :f :start})
                (at 300 {:process :nemesis, :type :info, :fault :kill, :f :start, :done? true})
                (at 310 {:process 5, :type :invoke, :f :probe})
                (at 500 {:process 5, :type :ok, :f :probe})]))

(def ^:private test-map
  {:faults {:kill [:kill :start]}, :threads 2})

(deftest time-without-service
  (let [{:keys [valid? longest-gap-ms served-again-after]} (availability/checker test-map run)]
    (is (true? valid?))
    (is (= 490 longest-gap-ms))
    (is (= {:kill {:count 1, :median-ms 400, :max-ms 400}, :start {:count 1, :median-ms 200, :max-ms 200}}
           served-again-after))))

(defn- continued
  "Returns the history `run`, followed by these records."
  [& records]
  (map-indexed #(assoc %2 :index %1) (concat run records)))

(deftest outages-at-either-end-count
  (let [result (availability/checker
                test-map
                (continued (at 600 {:process :nemesis, :type :info, :fault :kill, :f :kill, :done? true})
                           (at 60000 {:process 5, :type :invoke, :f :probe})
                           (at 60500 {:process 5, :type :fail, :f :probe})
                           (at 61000 {:process :nemesis, :type :info, :fault :kill, :f :start, :done? true})))]
    (is (= 60000 (:longest-gap-ms result)))
    (is (= {:kill 1} (:not-served-again result))))
  (is (= 410 (:longest-gap-ms (availability/checker test-map (drop 2 run))))))

(deftest the-plot-has-a-time-axis-a-key-and-leader-changes
  (let [plot (perf/svg test-map (continued (at 600 {:process :nemesis, :type :info, :leader-term 1})
                                           (at 31000 {:process :nemesis, :type :info, :leader-term 2})))]
    (is (every? #(str/includes? plot (str ">" % "</text>")) ["0 s" "5 s" "30 s" "fault: kill" "new leader seen"]))
    (is (= 3 (count (re-seq #"stroke-dasharray" plot))) "one in each diagram, and one in the key")))

(deftest a-fault-lasts-from-its-first-step-to-its-last
  (is (= [[:kill 99 300]]
         (map (fn [{:keys [fault start end]}] [fault (quot start 1000000) (quot end 1000000)])
              (perf/spans test-map run)))))

(deftest pictures-have-all-operations
  (is (= 4 (count (re-seq #"<circle" (perf/svg test-map run)))))
  (let [page (timeline/html test-map run)]
    (is (= 6 (count (re-seq #"<div" page))))
    (is (str/includes? page "&lt;n1&gt;"))))

(deftest a-history-is-read-as-it-was-written
  (let [file (io/file (str (Files/createTempFile "history" ".edn" (make-array FileAttribute 0))))]
    (try
      (history/write! file run)
      (is (= run (history/read! file)))
      (finally (io/delete-file file)))))

(deftest runs-are-served-and-nothing-else
  (let [root (io/file (str (Files/createTempDirectory "serve" (make-array FileAttribute 0))))
        server (serve/start! root 0)
        url (str "http://127.0.0.1:" (.getPort (.getAddress server)) "/")]
    (try
      (io/make-parents (io/file root "run" "x"))
      (spit (io/file root "run" "results.edn") "{:valid? :unknown}")
      (is (str/includes? (slurp url) "run/</a> :unknown"))
      (is (= "{:valid? :unknown}" (slurp (str url "run/results.edn"))))
      (is (thrown? java.io.FileNotFoundException (slurp (str url "missing"))))
      (finally
        (.stop server 0)
        (run! io/delete-file (reverse (file-seq root)))))))
